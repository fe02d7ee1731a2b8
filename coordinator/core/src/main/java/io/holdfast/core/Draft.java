package io.holdfast.core;

import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.Transaction.Audit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The mutable form of a transaction while one command or timer changes it. It lives within one call of the core. */
final class Draft {

    TransactionSpec terms;
    WorkflowState workflow = WorkflowState.NONE;
    /** Whether it is a message that stays unfinished if a receiver has {@linkplain RejectedMessages rejected} it. */
    boolean reportsRejection;
    private final long nowMillis;
    private final long wallMillis;
    private State state;
    /** Shared with the original transaction until a branch changes. */
    private List<Branch> branches;
    /** The draft's own copy, once a branch has changed. */
    private Branch @Nullable [] changed;
    private String reason;
    private long decidedWallMillis;
    private long finishedWallMillis;
    private long progressAtMillis;
    private int failedAttempts;
    private String paused;
    private String attention;
    private List<Audit> audit;
    private long heartbeatAtMillis;
    private Hold hold;

    /** A new transaction, in the first state of its mode. */
    Draft(TransactionSpec terms, long nowMillis, long wallMillis) {
        this.terms = terms;
        this.nowMillis = nowMillis;
        this.wallMillis = wallMillis;
        this.state = terms.mode() == Mode.TCC ? State.TRYING : State.RUNNING;
        this.branches = List.of();
        this.reason = "";
        this.progressAtMillis = nowMillis;
        this.paused = "";
        this.attention = "";
        this.audit = List.of();
        this.hold = Hold.NONE;
    }

    Draft(Transaction from, long nowMillis, long wallMillis) {
        this.terms = from.terms();
        this.nowMillis = nowMillis;
        this.wallMillis = wallMillis;
        this.state = from.state();
        this.branches = from.branches();
        this.reason = from.reason();
        this.decidedWallMillis = from.decidedWallMillis();
        this.finishedWallMillis = from.finishedWallMillis();
        this.progressAtMillis = from.progressAtMillis();
        this.failedAttempts = from.failedAttempts();
        this.paused = from.paused();
        this.attention = from.attention();
        this.audit = from.audit();
        this.heartbeatAtMillis = from.heartbeatAtMillis();
        this.hold = from.hold();
        this.workflow = from.workflow();
    }

    Transaction freeze() {
        return new Transaction(terms, state, changed == null ? branches : List.of(changed), reason, wallMillis,
                decidedWallMillis, finishedWallMillis, progressAtMillis, failedAttempts, paused, attention, audit,
                heartbeatAtMillis, hold, workflow);
    }

    State state() {
        return state;
    }

    int branchCount() {
        return changed == null ? branches.size() : changed.length;
    }

    Branch branch(int index) {
        return changed == null ? branches.get(index) : changed[index];
    }

    void addBranches(Collection<BranchSpec> specs, boolean awaitTry, SharedTexts texts) {
        int index = branchCount();
        Branch[] grown = Arrays.copyOf(ownBranches(), index + specs.size());
        for (BranchSpec spec : specs) {
            grown[index++] = LegacyKinds.withStep(terms.kindTerms(), Branch.of(spec, awaitTry, texts));
        }
        changed = grown;
    }

    private Branch[] ownBranches() {
        Branch[] own = changed;
        if (own == null) {
            own = branches.toArray(Branch[]::new);
            changed = own;
        }
        return own;
    }

    void replaceBranch(int index, Branch branch) {
        ownBranches()[index] = branch;
    }

    /** Applies a transition, then advances the transaction until it has to wait for a call. */
    void apply(Event event, String why) {
        State next = Transitions.next(terms.mode(), state, event);
        if (next == null) {
            throw new IllegalStateException(
                    "invariant broken: no transition, gid=" + terms.gid() + " mode=" + terms.mode()
                            + " state=" + state + " event=" + event);
        }
        Check.that(state.isUndecided() || next.isFinished(), "decision of %s would change: %s to %s", terms.gid(),
                state,
                next);
        state = next;
        if (!why.isEmpty()) {
            reason = why;
        }
        progress();
        if (decidedWallMillis == 0 && !next.isUndecided()) {
            decidedWallMillis = wallMillis;
        }
        if (next.isFinished()) {
            finishedWallMillis = wallMillis;
            workflow = workflow.withoutPayloads();
            paused = "";
        }
        if (event == Event.DEADLINE_PASSED && terms.kindTerms() instanceof KindTerms.Managed managed) {
            terms = terms.with(managed.expired());
        }
        if (next == State.COMPENSATING && hold != Hold.NONE) {
            Saga.abandonUnstartedActions(this);
        }
        Protocol.of(terms.mode()).advance(this);
    }

    /** Records progress, which ends the need for attention. */
    void progress() {
        progressAtMillis = nowMillis;
        attention = "";
    }

    /** Makes an operation owed, or done if there is nothing to call. Returns whether it is owed. */
    boolean owe(int index, Operation operation) {
        Branch branch = branch(index);
        boolean owed = !branch.url(operation).isEmpty();
        replaceBranch(index, branch.with(operation, owed ? Progress.OWED : Progress.DONE, owed ? 0 : wallMillis));
        return owed;
    }

    void answer(int index, Operation operation, Progress progress, boolean alreadyDone, String detail) {
        replaceBranch(index, branch(index).with(operation, progress, wallMillis).withOutcomeNote(alreadyDone, detail));
        progress();
    }

    void failedAttempts(int count) {
        failedAttempts = count;
    }

    int countFailedAttempt() {
        return ++failedAttempts;
    }

    void pause(String why) {
        paused = why;
    }

    void hold() {
        hold = Hold.HELD;
    }

    /** Ends the hold if there is one, and otherwise the pause. A released transaction needs its whole deadline and retry limit to catch up. */
    void resume() {
        if (hold == Hold.HELD) {
            hold = Hold.RELEASED;
            terms = terms.withDeadlineFrom(nowMillis);
            failedAttempts = 0;
        } else {
            paused = "";
        }
        progressAtMillis = nowMillis;
    }

    /** The transaction waits by design for this long, which does not count as a lack of progress. */
    void expectProgressIn(long millis) {
        progressAtMillis = nowMillis + millis;
    }

    void needAttention(String why) {
        attention = why;
    }

    /** The caller is alive, so the transaction needs no attention. */
    void heartbeat() {
        heartbeatAtMillis = nowMillis;
        attention = "";
    }

    void audit(Command.OperatorAction action, String actor, String why) {
        audit = new ArrayList<>(audit);
        audit.add(new Audit(wallMillis, action, actor, why, state));
    }
}
