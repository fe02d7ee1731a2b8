package io.holdfast.admin.diagnosis;

import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.api.internal.Durations;
import io.holdfast.core.Branch;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Transaction;
import io.holdfast.core.Wait;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.dispatch.Address;
import io.holdfast.seata.translation.Incident;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Explains a transaction to an operator on call: one sentence on what it waits for, one on what happens without intervention, and a list of
 * what is still held. All interfaces take these sentences from here.
 */
public final class Diagnosis {

    private final Transaction transaction;
    private final List<PendingCall> calls;
    private final long nowMillis;
    private final KindDiagnosis kind;
    /** Null unless the branches are resources. It takes precedence over {@link #kind}. */
    private final @Nullable ResourceDiagnosis resources;

    public Diagnosis(TransactionView view) {
        this.transaction = view.transaction();
        this.calls = view.calls();
        this.nowMillis = view.nowMillis();
        this.kind = new KindDiagnosis(transaction, calls);
        this.resources = transaction.hasResources() ? new ResourceDiagnosis(transaction) : null;
    }

    /** A diagnosis without payloads and times, for lists. */
    public static Diagnosis ofListed(Transaction transaction, List<PendingCall> calls) {
        return new Diagnosis(new TransactionView(transaction, calls, List.of(), 0));
    }

    /**
     * The last error, with the same words as {@link #whyStuck}; empty for none. After a restart the errors in the log replace the
     * diagnostics, which are lost.
     */
    public String lastError() {
        if (transaction.isBlocked()) {
            return blocked().lastError();
        }
        if (transaction.isRejectedMessage()) {
            return transaction.reason();
        }
        PendingCall worst = worst();
        if (worst != null && !worst.lastError().isEmpty()) {
            return worst.lastError();
        }
        String last = "";
        for (Branch branch : transaction.branches()) {
            if (!branch.lastError().isEmpty()) {
                last = branch.lastError();
                if (OwedCall.of(transaction, branch).isPresent()) {
                    return last;
                }
            }
        }
        return last;
    }

    /** Host and port of the participant that has to be called, preferring a branch with an error; empty if there is none. */
    public String owedTarget() {
        if (transaction.isPrepared()) {
            return OwedCall.callback(transaction).map(Address::authority).orElse("");
        }
        PendingCall worst = worst();
        if (worst != null && !worst.lastError().isEmpty()) {
            return Address
                    .authority(OwedCall.of(transaction, transaction.branches().get(worst.branchIndex())).orElse(""));
        }
        String target = "";
        for (Branch branch : transaction.branches()) {
            String url = OwedCall.of(transaction, branch).orElse("");
            if (!url.isEmpty() && !branch.lastError().isEmpty()) {
                return Address.authority(url);
            }
            target = target.isEmpty() && !url.isEmpty() ? Address.authority(url) : target;
        }
        return target;
    }

    /** Describes the state. */
    public String stateText() {
        return (resources == null ? kind.stateText(branchesDone(transaction)) : resources.stateText())
                .orElseGet(this::stateTextOfMode);
    }

    private String stateTextOfMode() {
        if (transaction.isSuspended()) {
            return WaitText.of(transaction);
        }
        if (transaction.hasSucceeded() && !transaction.state().isFinished()) {
            return "all actions are done; calling the outcome listener";
        }
        int all = transaction.branches().size();
        return switch (transaction.state()) {
            case TRYING -> "undecided: Try phase with " + counted(all, "branch", "branches");
            case CONFIRMING -> "decided to confirm; " + doneOf(all) + " confirmed";
            case CANCELLING -> "decided to cancel; " + doneOf(all) + " cancelled";
            case RUNNING -> "running; " + branchesDone(transaction) + " of " + counted(all, "action is", "actions are")
                    + " done";
            case COMPENSATING -> "decided to compensate; " + branchesDone(transaction) + " of "
                    + counted(started(), "action that may have run is", "actions that may have run are")
                    + (transaction.branches().stream()
                            .anyMatch(branch -> Reversibility.lacksReversal(transaction, branch))
                                    ? " compensated or without a compensation"
                                    : " compensated");
            case CONFIRMED -> "confirmed: all branches took effect";
            case CANCELLED -> cancelledText();
            case SETTLED_BY_HAND -> "settled by hand: an operator took over, and participants are no longer called";
        };
    }

    private String cancelledText() {
        if (transaction.terms().kindTerms() instanceof KindTerms.Managed && transaction.branches().isEmpty()) {
            return "cancelled: no branch was registered, so nothing was rolled back";
        }
        long remaining = transaction.branches().stream()
                .filter(branch -> Reversibility.staysInEffect(transaction, branch)).count();
        if (remaining > 0) {
            return "cancelled, but " + counted((int) remaining, "branch", "branches") + " could not be reversed";
        }
        return transaction.mode() == Mode.SAGA
                ? "cancelled: all compensations have run"
                : "cancelled: all branches were rolled back";
    }

    private String doneOf(int all) {
        return branchesDone(transaction) + " of " + counted(all, "branch is", "branches are");
    }

    static String counted(int count, String one, String many) {
        return count + " " + (count == 1 ? one : many);
    }

    static String whenCalledBack(@Nullable PendingCall callback) {
        if (callback == null) {
            return "when the timeout expires";
        }
        return callback.nextAttemptInMillis() == 0 ? "now" : "in " + Durations.describe(callback.nextAttemptInMillis());
    }

    private int started() {
        return (int) transaction.branches().stream().filter(branch -> branch.forward() != Progress.IDLE).count();
    }

    /** The number of branches that have finished what the state requires. */
    public static int branchesDone(Transaction transaction) {
        boolean backward = transaction.state() == State.CANCELLING || transaction.state() == State.COMPENSATING
                || transaction.state() == State.CANCELLED;
        return (int) transaction.branches().stream()
                .filter(branch -> (backward ? branch.backward() : branch.forward()) == Progress.DONE).count();
    }

    public WaitReason waitReason() {
        if (transaction.state().isFinished()) {
            return WaitReason.FINISHED;
        }
        if (transaction.isPaused()) {
            return transaction.isHeld() ? WaitReason.HELD : WaitReason.PAUSED;
        }
        if (transaction.isPrepared()) {
            return kind.preparedReason();
        }
        if (transaction.state() == State.TRYING) {
            return WaitReason.UNDECIDED;
        }
        if (transaction.isBlocked()) {
            return WaitReason.BLOCKED;
        }
        if (transaction.isRejectedMessage()) {
            return WaitReason.REJECTED_MESSAGE;
        }
        if (transaction.isSuspended()) {
            return WaitReason.SUSPENDED;
        }
        if (worst() == null) {
            return WaitReason.RECORDING;
        }
        return kind.delay().isPresent() ? WaitReason.DELAYED : WaitReason.CALL;
    }

    /** The id of the branch that {@link #whyStuck} describes; empty for none. */
    public String waitBranchId() {
        if (waitReason() == WaitReason.BLOCKED) {
            return blocked().branchId();
        }
        return waitReason() == WaitReason.CALL
                ? transaction.branches().get(Objects.requireNonNull(worst()).branchIndex()).branchId()
                : "";
    }

    /** One sentence: what the transaction waits for. */
    public String whyStuck() {
        return switch (waitReason()) {
            case FINISHED -> "The transaction is finished.";
            case HELD -> "The transaction is held, because a restore may have lost its outcome.";
            case PAUSED -> "An operator paused the transaction: " + oneLine(transaction.paused()) + ".";
            case PREPARED -> kind.awaitedDecision() + callbackProgress() + ".";
            case CONFLICTING_RUNS -> needsRepair("Concurrent runs recorded both a commit and a rollback");
            case FAILED_XA_COMMITTED -> needsRepair("The client committed an XA step that had failed");
            case UNDECIDED -> resources == null ? awaitedCaller() : resources.undecided();
            case RECORDING -> "The server is recording a participant's response.";
            case SUSPENDED -> "The workflow is " + WaitText.of(transaction) + ".";
            case DELAYED -> kind.delay().orElseThrow();
            case CALL -> waitsFor(Objects.requireNonNull(worst())) + others() + ".";
            case BLOCKED -> whyBlocked(Objects.requireNonNull(resources));
            case REJECTED_MESSAGE -> "A receiver rejected the message after its sender committed, so an operator must"
                    + " correct the data and settle it; the reason was: " + oneLine(transaction.reason()) + ".";
        };
    }

    private String awaitedCaller() {
        return transaction.heartbeatAtMillis() == 0
                ? "The caller has not decided yet."
                : "The caller has not decided yet; its last heartbeat arrived "
                        + Durations.describe(nowMillis - transaction.heartbeatAtMillis()) + " ago.";
    }

    private Branch blocked() {
        return Objects.requireNonNull(resources).blocked().orElseThrow();
    }

    private String whyBlocked(ResourceDiagnosis diagnosis) {
        Branch branch = blocked();
        return diagnosis.call(branch, Objects.requireNonNull(transaction.state().operation())) + " is blocked: "
                + oneLine(branch.lastError()) + "; " + diagnosis.repair() + ".";
    }

    private String needsRepair(String cause) {
        return cause + ", so an operator must correct the data and settle the workflow" + callbackProgress() + ".";
    }

    private String callbackProgress() {
        if (OwedCall.callback(transaction).isEmpty()) {
            return ", and gave no callback address";
        }
        PendingCall call = callback();
        return call == null ? "" : progress("; the callback at " + owedTarget(), call);
    }

    /** The pending call to the owner of a prepared transaction; null if there is none. */
    public @Nullable PendingCall callback() {
        return transaction.isPrepared() ? calls.stream().filter(PendingCall::isCallback).findAny().orElse(null) : null;
    }

    /** The call with the most attempts. */
    private @Nullable PendingCall worst() {
        PendingCall worst = null;
        for (PendingCall call : calls) {
            if (call.isCallback() && !transaction.isPrepared()) {
                continue;
            }
            if (worst == null || call.attempts() > worst.attempts()
                    || call.attempts() == worst.attempts() && worst.lastError().isEmpty()
                            && !call.lastError().isEmpty()) {
                worst = call;
            }
        }
        return worst;
    }

    private String waitsFor(PendingCall call) {
        Incident incident = Incident.of(transaction).orElse(null);
        if (incident != null) {
            return "An operator must review this incident: " + oneLine(incident.advice());
        }
        Branch branch = transaction.branches().get(call.branchIndex());
        Operation operation = Objects.requireNonNull(transaction.state().operation());
        if (resources != null) {
            return progress(resources.call(branch, operation), call);
        }
        return progress(kind.name(operation) + " of branch " + branch.branchId() + " at "
                + Address.authority(branch.url(operation)), call);
    }

    private String progress(String what, PendingCall call) {
        return what + switch (CallStatus.of(call)) {
            case NO_SLOT ->
                " is waiting for a free slot: all workers are busy, none is connected, or the server is paused";
            case BREAKER_OPEN -> " has not been called yet, because the participant's circuit breaker is open: "
                    + oneLine(call.lastError());
            case NOT_CALLED -> " has not been called yet";
            case RESPONSE -> call.inFlight()
                    ? " has been in progress for " + Durations.describe(call.lastAttemptAgoMillis())
                    : " was called and has not responded yet";
            case ONGOING -> resources == null ? whyRepeated() : resources.whyRepeated();
            case FAILING -> " has not succeeded after " + counted(call.attempts(), "attempt", "attempts")
                    + "; the last error was: " + oneLine(call.lastError());
        };
    }

    private String whyRepeated() {
        return transaction.kind() == TransactionKind.XA
                ? " has responded and is repeated, because an XA branch needs two acknowledgements"
                : " reported that its work is ongoing, and asked to be called again";
    }

    private String others() {
        return calls.size() < 2
                ? ""
                : "; " + counted(calls.size() - 1, "more branch is waiting", "more branches are waiting") + " too";
    }

    /** One sentence: what happens if no operator intervenes. */
    public String ifNothingIsDone() {
        if (transaction.state().isFinished()) {
            return "No further calls are made.";
        }
        if (resources != null && resources.isIncident()) {
            return "Nothing is repaired, and the incident stays open until an operator settles it.";
        }
        if (transaction.isHeld()) {
            return "No participant is called and no deadline passes until an operator resumes the transaction.";
        }
        if (transaction.isPrepared()) {
            return resources == null ? kind.preparedOutlook(callback()) : resources.machineOutlook(callback());
        }
        if (transaction.isBlocked()) {
            return Objects.requireNonNull(resources).blockedOutlook();
        }
        if (transaction.isRejectedMessage()) {
            return "The message is not delivered again, and stays open until an operator settles it.";
        }
        if (transaction.state() == State.TRYING) {
            return undecided();
        }
        if (transaction.isPaused()) {
            return "No participant is called until an operator resumes the transaction"
                    + (transaction.state() == State.RUNNING
                            ? deadlineStillDecides()
                            : "; the decision is final")
                    + ".";
        }
        if (transaction.isSuspended()) {
            return "The workflow continues when its wait ends, and no participant is called until then"
                    + deadlineStillDecides() + ".";
        }
        return nextCallName() + " is called " + nextAttempt()
                + ", then retried with a backoff of at most "
                + Durations.describe(transaction.terms().policy().retryCapMillis())
                + " until it completes" + (transaction.state() == State.RUNNING
                        ? runningEnds()
                        : "; the decision is final")
                + ".";
    }

    private String nextCallName() {
        Operation operation = Objects.requireNonNull(transaction.state().operation());
        if (resources == null) {
            return kind.name(operation);
        }
        PendingCall call = worst();
        return call == null
                ? "Each remaining branch"
                : resources.name(transaction.branches().get(call.branchIndex()), operation);
    }

    private String undecided() {
        String then = transaction.isPaused()
                ? ", the coordinator decides to cancel, but calls no participant until an operator resumes the transaction."
                : ", the coordinator cancels the transaction and "
                        + (resources == null ? "calls " + kind.name(Operation.CANCEL) + " for" : "rolls back")
                        + " every branch.";
        return hasDeadline()
                ? "If the caller does not decide within " + Durations.describe(deadlineInMillis()) + then
                : "The transaction waits for the caller indefinitely.";
    }

    private String nextAttempt() {
        boolean underWay = calls.stream().anyMatch(PendingCall::inFlight);
        long next = calls.stream().mapToLong(PendingCall::nextAttemptInMillis).min().orElse(0);
        if (calls.stream().anyMatch(PendingCall::waitsForRoom)) {
            return "as soon as a worker has a free slot";
        }
        if (!calls.isEmpty() && calls.stream().allMatch(call -> CallStatus.of(call) == CallStatus.BREAKER_OPEN)) {
            return "as soon as the participant is reachable";
        }
        return underWay || next == 0
                ? "now"
                : (kind.delay().isPresent() ? "in " : "again in ") + Durations.describe(next);
    }

    private String runningEnds() {
        int limit = transaction.terms().policy().retryLimit();
        return (limit == 0 ? "" : "; after " + (limit + 1) + " failed attempts the Saga compensates")
                + deadlineStillDecides();
    }

    private String deadlineStillDecides() {
        return hasDeadline()
                ? "; in " + Durations.describe(deadlineInMillis()) + " the deadline expires and the Saga compensates"
                : "";
    }

    private boolean hasDeadline() {
        return transaction.state().isUndecided() && !transaction.isHeld()
                && transaction.terms().deadlineAtMillis() != 0;
    }

    /** Logical time until the deadline decides; -1 if there is no deadline or it has no effect any more. */
    public long deadlineInMillis() {
        return hasDeadline() ? Math.max(0, transaction.terms().deadlineAtMillis() - nowMillis) : -1;
    }

    /** Logical time since the last heartbeat; -1 if heartbeats do not matter. */
    public long heartbeatAgoMillis() {
        return transaction.state() == State.TRYING && transaction.heartbeatAtMillis() != 0
                ? Math.max(0, nowMillis - transaction.heartbeatAtMillis())
                : -1;
    }

    /** Ids of the branches whose hold may exist and is neither confirmed nor released. */
    public List<String> held() {
        List<String> held = new ArrayList<>();
        for (Branch branch : transaction.branches()) {
            if (isHeld(branch)) {
                held.add(branch.branchId());
            }
        }
        return held;
    }

    /** Whether a branch may hold something. In a Saga this is the effect of an action that may still need compensation. */
    public boolean isHeld(Branch branch) {
        if (resources == null ? kind.holdsNothing(branch) : resources.holdsNothing(branch)) {
            return false;
        }
        boolean mayExist = transaction.mode() == Mode.TCC || branch.forward() != Progress.IDLE;
        return switch (transaction.state()) {
            case TRYING -> true;
            case CONFIRMING -> branch.forward() != Progress.DONE;
            case CANCELLING, COMPENSATING -> mayExist && branch.backward() != Progress.DONE;
            case RUNNING -> mayExist;
            case CONFIRMED, CANCELLED -> false;
            case SETTLED_BY_HAND -> mayExist && branch.backward() != Progress.DONE
                    && (transaction.mode() == Mode.SAGA || branch.forward() != Progress.DONE);
        };
    }

    /** The owed call of a branch; null if there is none, or it is not known yet. */
    public @Nullable PendingCall call(int branchIndex) {
        for (PendingCall call : calls) {
            if (call.branchIndex() == branchIndex) {
                return call;
            }
        }
        return null;
    }

    /** Describes the state of one branch. */
    public String branchText(int branchIndex) {
        Branch branch = transaction.branches().get(branchIndex);
        return (resources == null ? kind.branchText(branch) : resources.branchText(branch))
                .orElseGet(() -> branchTextOfMode(branch, branchIndex));
    }

    private String branchTextOfMode(Branch branch, int branchIndex) {
        boolean tcc = transaction.mode() == Mode.TCC;
        return switch (branch.backward()) {
            case OWED -> owed(tcc ? Operation.CANCEL : Operation.COMPENSATE, branchIndex);
            case DONE -> reversedText(branch, tcc);
            case FAILED, ABANDONED -> throw new IllegalStateException("only an action can fail or be abandoned");
            case IDLE -> transaction.state() == State.COMPENSATING && branch.forward() != Progress.IDLE
                    && !Reversibility.lacksReversal(transaction, branch)
                            ? "compensation is waiting for later steps to be compensated"
                            : forwardText(branch, branchIndex, tcc);
        };
    }

    private String reversedText(Branch branch, boolean tcc) {
        if (Reversibility.lacksReversal(transaction, branch)) {
            return tcc ? "has no Cancel" : "has no compensation; " + switch (branch.forward()) {
                case DONE -> "the action stays in effect";
                case FAILED -> "the action was rejected";
                case IDLE, OWED, ABANDONED -> "the action may have run";
            };
        }
        // The compensation of a Java workflow reverses only the steps that have an undo.
        return tcc
                ? "cancelled"
                : BranchAddress.tryParse(branch.backwardUrl()) == null ? "compensated" : "compensation has run";
    }

    private String forwardText(Branch branch, int branchIndex, boolean tcc) {
        return switch (branch.forward()) {
            case OWED -> owed(tcc ? Operation.CONFIRM : Operation.ACTION, branchIndex);
            case DONE -> tcc ? "confirmed" : "action done";
            case FAILED -> "action failed";
            case ABANDONED -> "action abandoned; it may have run";
            case IDLE -> idle();
        };
    }

    private String idle() {
        return switch (transaction.state()) {
            case TRYING -> "registered; the caller invokes Try";
            case RUNNING, CONFIRMING, CANCELLING -> "waiting for earlier steps";
            case SETTLED_BY_HAND -> "unchanged since the transaction was settled by hand";
            case COMPENSATING, CONFIRMED, CANCELLED -> "never started";
        };
    }

    private String owed(Operation operation, int branchIndex) {
        Wait wait = transaction.workflow().waitOf(branchIndex);
        if (wait != null && transaction.openWaits().contains(wait)) {
            return WaitText.of(wait);
        }
        PendingCall call = call(branchIndex);
        String name = resources == null
                ? kind.name(operation)
                : resources.name(transaction.branches().get(branchIndex), operation);
        String owed = name + " is pending";
        if (transaction.state() == State.SETTLED_BY_HAND) {
            return name + " was pending when the transaction was settled by hand";
        }
        if (call == null || call.attempts() == 0) {
            return owed + (transaction.isPaused() ? "; calls are paused" : "; not called yet");
        }
        return owed + "; " + counted(call.attempts(), "attempt", "attempts")
                + (call.inFlight() ? ", one in progress" : "");
    }

    /** Removes line breaks and full stops, which would split the sentence. */
    private static String oneLine(String text) {
        String line = text.replaceAll("\\s+", " ").strip().replace(". ", "; ");
        return line.endsWith(".") ? line.substring(0, line.length() - 1) : line;
    }
}
