package io.holdfast.agent.connection;

import io.holdfast.agent.connection.StepDeclaration.Access;
import io.holdfast.agent.connection.StepDeclaration.Direction;
import io.holdfast.agent.handoff.OutboundStep;
import io.holdfast.agent.handoff.StepReport;
import io.holdfast.agent.handoff.Submitter;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Database;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Tokens;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls of the Saga fence in one attempt of a state, a Saga action, a phase 2 or a request of theirs, whose keys must match those of its
 * compensation. Confined to its thread.
 */
public final class StepCalls {

    private static final ThreadLocal<@Nullable StepCalls> CURRENT = new ThreadLocal<>();

    private final @Nullable StepCalls outer = CURRENT.get();
    private final StepDeclaration declared;
    private final @Nullable String xid;
    private final StepKeys keys;
    /** Null unless it serves a request. */
    private final @Nullable String callingAttempt;
    private final @Nullable Runnable stopFollowingTasks;
    private final OutboundStep outbound;
    private final StepOutcome outcome;
    private final EarlyReads earlyReads = new EarlyReads();
    private int depth;

    private StepCalls(StepDeclaration declared, @Nullable String xid, Supplier<Object> branch,
            @Nullable String callingAttempt) {
        this.declared = declared;
        this.xid = xid;
        this.callingAttempt = callingAttempt;
        keys = new StepKeys(declared, () -> xid + " " + branch.get());
        outbound = OutboundStep.begin(xid == null || declared.access == Access.UNCHECKED
                ? null
                : attempt -> new CallingStep(xid, String.valueOf(branch.get()), declared, attempt).format());
        outcome = new StepOutcome(declared, keys, outbound);
        stopFollowingTasks = xid != null && (declared.needsFence() || declared.access == Access.READ)
                ? outbound.restrictTasks(xid, Submitter.STATE)
                : null;
    }

    /** @param branch tells the calls of one action apart, once it is registered */
    public static StepCalls begin(StepDeclaration declared, @Nullable String xid, Supplier<Object> branch) {
        return begin(new StepCalls(declared, xid, branch, null));
    }

    static StepCalls begin(CallingStep step) {
        return begin(new StepCalls(step.declaration, step.xid, () -> step.branch, step.attempt));
    }

    private static StepCalls begin(StepCalls calls) {
        CURRENT.set(calls);
        return calls;
    }

    public void end() {
        if (outbound.hasWritingCalls()) {
            keys.ownEffects().addCalls(outbound);
            raiseIncidents();
        }
        outbound.end();
        Optional.ofNullable(stopFollowingTasks).ifPresent(Runnable::run);
        CURRENT.set(outer);
    }

    /** For the requests that have taken effect, and that no refusal can undo. */
    private void raiseIncidents() {
        Optional<String> mistake = declared.isRetried()
                ? outcome.objectionToReceiver()
                : keys.ownEffects().objectionToEarlierCompensation(declared);
        if (xid != null && mistake.isPresent()) {
            Veto.raiseIncident(xid, declared.description + " may have left wrong data: " + mistake.get());
        }
    }

    static Optional<StepCalls> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    static boolean isInFence() {
        return current().filter(calls -> calls.depth > 0).isPresent();
    }

    static void noteStatement(Tokens sql, Effect effect) {
        current().ifPresent(calls -> calls.earlyReads.note(sql, effect, calls.depth > 0));
    }

    /** For the work within the fence, before that commits or stores a decline. */
    void checkWork(FencedPhase phase, String step, boolean hasSucceeded) {
        if (hasSucceeded) {
            earlyReads.requireNone(phase, declared.description);
        } else if (declared.access == Access.PHASE_TWO && !Waiver.OPTIONAL_STEPS.lists(step)) {
            throw new IllegalStateException(Veto.refuse(declared.description + " cannot decline the step '" + step
                    + "', because the Saga fence would then decline each retry of that phase 2. Throw instead"));
        }
    }

    static void checkWrite(Tokens sql) throws SQLException {
        StepCalls calls = CURRENT.get();
        if (calls == null) {
            return;
        }
        if (calls.declared.access == Access.READ && !Tables.areUnmanaged(sql)) {
            throw new SQLException(Veto.refuse(calls.declared.description
                    + " declares in IsForUpdate that it only reads, so no compensation would undo its write."
                    + " Give it a CompensateState. If the write may remain, list its table in "
                    + Waiver.UNMANAGED_TABLES.property()));
        }
        if (calls.depth == 0 && calls.declared.needsFence() && !Tables.areUnmanaged(sql)) {
            throw new SQLException(Veto.refuse(calls.declared.description
                    + " writes outside the Saga fence, so a retry could repeat its work, and a compensation undo what it has not done."
                    + " Use SagaFence. If it has a fence of its own, list " + calls.declared.name + " in "
                    + calls.declared.fenceWaiver().property()));
        }
    }

    /** The fence takes a second call for a retry, and skips it. A real retry follows a failure, or is another attempt of the same state. */
    Completion enter(Call call, Supplier<Optional<Database>> location) {
        boolean runs = call.name().equals("run");
        String database = databaseOf(call.target()) + " ";
        String key = database + call.arguments()[0] + " " + call.arguments()[1];
        boolean beginsRequest = outcome.addDatabase(database) && runs && declared.needsFence()
                && callingAttempt != null;
        if (outcome.hasCompleted(call, key) || runs && !keys.claim(key)
                || beginsRequest && !StepKeys.claimForRequest(Objects.requireNonNull(callingAttempt), key)) {
            throw new IllegalStateException(Veto.refuse("the step '" + call.arguments()[1]
                    + "' is passed to the Saga fence twice, which would skip the second call."
                    + " Do all its work in one call of the fence, or give each part and each state a step of its own, and each start a new sagaId"));
        }
        if (runs && declared.compensation != null && declared.needsFence()) {
            throw new IllegalStateException(Veto.refuse(declared.description
                    + " calls run() of the Saga fence, so it would also follow a step without effect. Call compensate()"));
        }
        if (!runs && declared.direction == Direction.FORWARD && declared.checksEffects()) {
            throw new IllegalStateException(Veto.refuse(declared.description
                    + " calls compensate() of the Saga fence, which succeeds without effect for a new or compensated key."
                    + " Give a refund a step of its own, and call run()"));
        }
        if (beginsRequest) {
            requireOneRequest(database, key);
        }
        depth++;
        return () -> {
            depth--;
            outcome.record(call, key, location.get().map(found -> new FenceCall(call, found)));
        };
    }

    /** For a compensation whose fence has no record of the step. */
    void checkMissingRow(String step) {
        if (declared.compensation != null && !declared.compensation.admitsMissingRow(step)) {
            throw new IllegalStateException(Veto.refuse(declared.description + " finds no row of the step '" + step
                    + "' in the Saga fence, although " + declared.compensation.step
                    + " has succeeded or may predate the fence, so nothing would be undone. Pass the key of that step."
                    + " If it ran without the fence, set the state of its new row to DONE, or to COMPENSATED if it had no effect."
                    + " If the step does not always run, list it in " + Waiver.EMPTY_CANCEL.property()));
        }
    }

    /** Only then can one request tell whether its compensation is complete. */
    private void requireOneRequest(String database, String key) {
        if (!keys.beginRequest(database, key)) {
            throw new IllegalStateException(Veto.refuse(declared.description
                    + " passes another sagaId or step to the Saga fence than an earlier one. Repeat the same key in a retry,"
                    + " and send all its work for this service in one request, or give each request a state of its own"));
        }
    }

    /** Each database has a fence table of its own. */
    private static int databaseOf(Object fence) {
        return System.identityHashCode(Members.has(fence, "dataSource") ? Members.field(fence, "dataSource") : fence);
    }

    /** For an action or compensation that has reported a success. */
    public void requireConsistentSuccess() {
        outcome.objectionTo(true).ifPresent(mistake -> {
            String reason = declared.description + " is refused: " + mistake;
            // Only this process remembers the omitted work, so a retry would pass after its restart.
            if (xid != null && declared.isRetried() && outcome.objectionToOmission().isPresent()) {
                Veto.raiseIncident(xid, reason);
            }
            throw new IllegalStateException(Veto.refuse(reason));
        });
    }

    StepOutcome outcome() {
        return outcome;
    }

    /** Whether it has declined, and is known to have no effect. */
    boolean isFinalDecline() {
        return depth == 0 && outcome.isOnlyDecline();
    }

    /** @param application the digest of the application id, or empty */
    StepReport report(String application) {
        return outcome.report(isFinalDecline(), application);
    }

    /** Whether a service that it calls must not report a failure by its result. Its own fence can decline a step, but not a phase 2. */
    boolean expectsSuccess() {
        return declared.needsFence() || declared.access == Access.PHASE_TWO && !Waiver.REJECTED_CALLS.isSet();
    }
}
