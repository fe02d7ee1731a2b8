package io.holdfast.core;

import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.api.TransactionKind;
import io.holdfast.api.internal.BranchAddress;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One request to change state, as the log stores it. A command is idempotent by its natural key: a repeated command
 * changes nothing, and its reply returns the state that the first one reached.
 * <p>
 * Ingress resolves everything that depends on configuration (defaults, bounds) before the command is logged.
 */
public sealed interface Command {

    /** The rules that the command needs: the core ignores newer fields while older rules are active. */
    default int neededVersion() {
        return 1;
    }

    /** A command that applies only to certain kinds of transactions; see {@link KindCheck}. */
    sealed interface OfKind extends Command {
        String gid();
    }

    /** A command of the owner of a prepared transaction. */
    sealed interface OfOwner extends OfKind {
        @Override
        default int neededVersion() {
            return KindTerms.SINCE_VERSION;
        }
    }

    /** A command about a transaction whose branches are resources. */
    sealed interface OfResources extends OfKind {
        @Override
        default int neededVersion() {
            return Resource.SINCE_VERSION;
        }
    }

    /** A command about the workflows that run as actions of a Saga; see {@link WorkflowState}. */
    sealed interface OfWorkflow extends OfKind {
        @Override
        default int neededVersion() {
            return WorkflowState.SINCE_VERSION;
        }

        /** The reply while older rules are active. */
        static Reply unsupported() {
            return Reply.refused(ErrorCode.UNSUPPORTED, "signals, waits and results are not available until every node"
                    + " of the cluster supports them: upgrade all nodes, and start those that are down", null);
        }
    }

    /**
     * Begins a transaction; a Saga runs at once. Natural key: gid.
     *
     * @param deadlineMillis counts from the entry; 0 = none
     * @param lookedAt       the engine found no transaction with this gid in the archive, which it searched up to this
     *                       entry. If the core has evicted a transaction that finished later, it replies
     *                       {@link Reply.LookAgain}
     * @param imported       the progress that another coordinator has made; null for a new transaction
     */
    record Begin(String gid, Mode mode, long deadlineMillis, CallPolicy policy, SagaOrder order, Attributes attributes,
            List<BranchSpec> branches, long lookedAt, KindTerms kindTerms,
            @Nullable Imported imported) implements Command {
        public Begin {
            branches = List.copyOf(branches);
        }

        /** Begins a new transaction. */
        public Begin(String gid, Mode mode, long deadlineMillis, CallPolicy policy, SagaOrder order,
                Attributes attributes, List<BranchSpec> branches, long lookedAt, KindTerms kindTerms) {
            this(gid, mode, deadlineMillis, policy, order, attributes, branches, lookedAt, kindTerms, null);
        }

        /** Begins a plain TCC or Saga. */
        public Begin(String gid, Mode mode, long deadlineMillis, CallPolicy policy, SagaOrder order,
                Attributes attributes, List<BranchSpec> branches, long lookedAt) {
            this(gid, mode, deadlineMillis, policy, order, attributes, branches, lookedAt, KindTerms.of(mode));
        }

        /** A begin for which the archive has not been searched yet. */
        public Begin(String gid, Mode mode, long deadlineMillis, CallPolicy policy, SagaOrder order,
                Attributes attributes, List<BranchSpec> branches) {
            this(gid, mode, deadlineMillis, policy, order, attributes, branches, 0);
        }

        public Begin withLookedAt(long sequence) {
            return new Begin(gid, mode, deadlineMillis, policy, order, attributes, branches, sequence, kindTerms,
                    imported);
        }

        public Begin with(Attributes others) {
            return new Begin(gid, mode, deadlineMillis, policy, order, others, branches, lookedAt, kindTerms, imported);
        }

        public Begin as(KindTerms terms) {
            return new Begin(gid, mode, deadlineMillis, policy, order, attributes, branches, lookedAt, terms, imported);
        }

        public Begin continuing(Imported progress) {
            return new Begin(gid, mode, deadlineMillis, policy, order, attributes, branches, lookedAt, kindTerms,
                    progress);
        }

        @Override
        public int neededVersion() {
            if (kindTerms instanceof KindTerms.Delayed || order.endsWithListener()) {
                return WorkflowState.SINCE_VERSION;
            }
            if (kindTerms instanceof KindTerms.OfResources) {
                return Resource.SINCE_VERSION;
            }
            return Math.max(imported == null ? 1 : Imported.SINCE_VERSION,
                    order.reversed() ? SagaOrder.REVERSE_SINCE_VERSION : 1);
        }
    }

    /**
     * Registers branches of an undecided TCC, before their Try is called, and records Trys that have succeeded. Natural key: gid and branch
     * id.
     *
     * @param joined whether another process than the one that decides calls these Trys. A confirm becomes a cancel while one of them is not
     *               recorded
     * @param tried  the Trys to record
     * @param kind   the kind that the caller expects; null for any that a caller decides
     */
    record Register(String gid, List<BranchSpec> branches, boolean joined, List<Tried> tried,
            @Nullable TransactionKind kind) implements OfKind {
        public Register {
            branches = List.copyOf(branches);
            tried = List.copyOf(tried);
        }

        public Register(String gid, List<BranchSpec> branches, boolean joined, List<Tried> tried) {
            this(gid, branches, joined, tried, null);
        }

        /** Branches of the process that decides. */
        public Register(String gid, List<BranchSpec> branches) {
            this(gid, branches, false, List.of());
        }

        @Override
        public int neededVersion() {
            return joined || !tried.isEmpty() ? 2 : 1;
        }
    }

    /**
     * A Try that has succeeded.
     *
     * @param result what it returned, for its Confirm; null for nothing
     */
    record Tried(String branchId, @Nullable Payload result) {}

    /**
     * Records where a branch runs, before its Try or action does. Adds the parts of {@code address} that the registered address lacks, for
     * all operations of the branch. A recorded part never changes. Natural key: gid, branch id and part.
     */
    record Bind(String gid, String branchId, String address) implements OfKind {

        /** The version of the rules that supports this command. */
        public static final int SINCE_VERSION = 4;

        @Override
        public int neededVersion() {
            return SINCE_VERSION;
        }

        /** The reply while older rules are active. */
        public static Reply unsupported() {
            return Reply.refused(ErrorCode.UNSUPPORTED, "a branch cannot be bound until every node of the cluster"
                    + " supports it: upgrade all nodes, and start those that are down", null);
        }

        /** The address that is recorded in {@code transaction}, which is the result of this command. */
        public BranchAddress recordedIn(Transaction transaction) {
            Branch branch = Objects.requireNonNull(transaction.branch(branchId));
            return Objects.requireNonNull(branch.address(BranchAddress.parse(address).name()));
        }
    }

    /**
     * Confirms or cancels. Natural key: gid and decision.
     *
     * @param tryResults replace the payloads of Confirm
     * @param calls      change how Confirm is called
     * @param givenUp    requests to other services without an answer: call paths, with which the ids of their branches begin. A confirm
     *                   becomes a cancel if one of them has registered a branch
     * @param kind       the kind that the caller expects; null for any that a caller decides
     * @param byOperator whether it may decide a {@linkplain Transaction#isHeld held} transaction
     */
    record Decide(String gid, Decision decision, String reason, List<TryResult> tryResults, CallChanges calls,
            List<String> givenUp, @Nullable TransactionKind kind, boolean byOperator) implements OfKind {
        public Decide {
            tryResults = List.copyOf(tryResults);
            givenUp = List.copyOf(givenUp);
        }

        /** The decision of a caller. */
        public Decide(String gid, Decision decision, String reason, List<TryResult> tryResults, CallChanges calls,
                List<String> givenUp, @Nullable TransactionKind kind) {
            this(gid, decision, reason, tryResults, calls, givenUp, kind, false);
        }

        public Decide(String gid, Decision decision, String reason, List<TryResult> tryResults, CallChanges calls,
                List<String> givenUp) {
            this(gid, decision, reason, tryResults, calls, givenUp, null);
        }

        /** A decision after which no request is without an answer. */
        public Decide(String gid, Decision decision, String reason, List<TryResult> tryResults, CallChanges calls) {
            this(gid, decision, reason, tryResults, calls, List.of());
        }

        /** A decision that does not change how participants are called. */
        public Decide(String gid, Decision decision, String reason, List<TryResult> tryResults) {
            this(gid, decision, reason, tryResults, CallChanges.NONE);
        }

        public Decide asOperator() {
            return new Decide(gid, decision, reason, tryResults, calls, givenUp, kind, true);
        }

        @Override
        public int neededVersion() {
            return givenUp.isEmpty() ? 1 : 2;
        }
    }

    /**
     * Transfers the decision of a TCC to its owner, after all Trys have succeeded. Natural key: gid and callback.
     *
     * @param givenUp as for {@link Decide}
     * @param tryResults as for {@link Decide}
     */
    record Prepare(String gid, Callback callback, List<String> givenUp, List<TryResult> tryResults) implements OfOwner {

        /** The version of the rules that supports this command. An earlier leader would misread the response to the callback. */
        public static final int SINCE_VERSION = 7;

        public Prepare {
            givenUp = List.copyOf(givenUp);
            tryResults = List.copyOf(tryResults);
        }

        /** For Trys that returned nothing. */
        public Prepare(String gid, Callback callback, List<String> givenUp) {
            this(gid, callback, givenUp, List.of());
        }

        public Prepare ownedBy(String token) {
            return new Prepare(gid, new Callback(callback.url(), callback.afterMillis(), token), givenUp, tryResults);
        }

        @Override
        public int neededVersion() {
            return SINCE_VERSION;
        }

        /** The reply while older rules are active. */
        public static Reply unsupported() {
            return Reply.refused(ErrorCode.UNSUPPORTED, "a TCC cannot be prepared until every node of the cluster"
                    + " supports it: upgrade all nodes, and start those that are down", null);
        }
    }

    /**
     * The decision of the owner of a prepared transaction, reported directly or in response to the callback. Natural key: gid and decision.
     *
     * @param delayMillis the delivery delay of a confirmed message, counted from its begin
     * @param result      the return value of a confirmed workflow
     */
    record Resolve(String gid, TransactionKind kind, Decision decision, String reason, CallChanges calls,
            long delayMillis, String result) implements OfOwner {

        public static Resolve confirm(String gid, TransactionKind kind, CallChanges calls, long delayMillis) {
            return new Resolve(gid, kind, Decision.CONFIRM, "", calls, delayMillis, "");
        }

        public static Resolve cancel(String gid, TransactionKind kind, String reason) {
            return new Resolve(gid, kind, Decision.CANCEL, reason, CallChanges.NONE, 0, "");
        }
    }

    /** Records a step of a workflow. Natural key: gid, step id and phase; the first record counts. */
    record RecordStep(String gid, WorkflowStep step, Payload result) implements OfOwner {}

    /**
     * Sends a signal, which is kept until a workflow waits for it. Natural key: gid, name and id.
     *
     * @param isReceived whether a workflow reports a signal that it has recorded, and that was lost in a restore
     */
    record SendSignal(String gid, String name, String id, Payload payload, boolean isReceived) implements OfWorkflow {

        public SendSignal(String gid, String name, String id, Payload payload) {
            this(gid, name, id, payload, false);
        }
    }

    /**
     * Begins a {@link Wait}, or asks for its result. Natural key: gid, branch id and step.
     *
     * @param name          the signal; empty for a sleep
     * @param timeoutMillis 0 only takes a signal that has arrived
     * @param unreadableId  the signal that has ended this wait, if the workflow cannot read it. It is kept for a later wait, and the next
     *                      signal of this name takes its place if there is one
     */
    record Await(String gid, String branchId, int step, String name, long timeoutMillis,
            String unreadableId) implements OfWorkflow {

        /** Whether a wait of its branch is the one that this command has begun. */
        public boolean is(Wait wait) {
            return wait.step() == step && wait.name().equals(name);
        }
    }

    /** Stores the return value of a workflow, before its action completes. The last one counts. */
    record ReportResult(String gid, String branchId, String result) implements OfWorkflow {}

    /**
     * Registers a branch together with its row locks. If they are taken, the branch becomes a {@link LockRequest}, or the reply is a
     * {@link Reply.LockConflict}. Natural key: gid and branch id.
     *
     * @param waitMillis how long it may wait for its locks; 0 for not at all
     */
    record Enlist(String gid, BranchSpec branch, Resource resource, int waitMillis) implements OfResources {}

    /**
     * Records what a resource manager reports about phase 1. The last report counts.
     *
     * @param payload replaces the payload of the branch, unless it is empty
     */
    record Report(String gid, String branchId, PhaseOne outcome, Payload payload) implements OfResources {}

    /** What a {@link Report} says about its branch. */
    enum PhaseOne {
        UNCHANGED,
        /** For an XA branch, a later confirm becomes a cancel. */
        FAILED,
        /** The branch has written nothing, and needs no phase 2. An AT branch still does, for its locks. */
        READ_ONLY
    }

    /** Decides a {@link KindTerms.Managed} transaction. Natural key: gid and decision. */
    record Conclude(String gid, Decision decision) implements OfResources {}

    /** Makes the callback of a {@link KindTerms.StateMachine} due. The last direction counts. */
    record Recover(String gid, RecoveryDirection direction) implements OfResources {}

    /**
     * The caller's changes to the calls that follow its decision.
     *
     * @param requestTimeoutMillis bound on one call; 0 keeps the value of begin
     * @param retryMillis          wait after the first unknown answer, and after "ongoing"; 0 keeps the value of begin
     * @param headers              sent with the calls; empty keeps the headers of begin
     */
    record CallChanges(int requestTimeoutMillis, int retryMillis, List<Attributes.Header> headers) {

        public static final CallChanges NONE = new CallChanges(0, 0, List.of());

        public CallChanges {
            headers = List.copyOf(headers);
        }
    }

    /** What the Try of a branch returned. */
    record TryResult(String branchId, Payload payload) {}

    /**
     * A participant's definite answer. Natural key: gid, branch and operation; the first one counts.
     *
     * @param success     {@code false} means FAILURE, which only an {@link Operation#ACTION} may answer, or a resource that
     *                    {@linkplain Resource#canBlock can block}
     * @param alreadyDone the participant had done the work before
     * @param detail      for a failure, what the participant said
     * @param summary     null under rules that do not store it
     */
    record Answered(String gid, int branchIndex, Operation operation, boolean success, boolean alreadyDone,
            String detail, @Nullable CallSummary summary) implements Command {

        /** Without a summary. */
        public Answered(String gid, int branchIndex, Operation operation, boolean success, boolean alreadyDone,
                String detail) {
            this(gid, branchIndex, operation, success, alreadyDone, detail, null);
        }
    }

    /** An action of a Saga with a retry limit got no definite answer. */
    record AttemptFailed(String gid, int branchIndex, String detail) implements Command {}

    /** The kind of error that blocks a branch has changed. It is logged so that it survives a restart. */
    record ErrorNoted(String gid, int branchIndex, Operation operation, String detail) implements Command {}

    /**
     * The actions of these branches asked to be called again later. If no other call is pending, the wait is no lack of progress.
     *
     * @param waitMillis the time until the first of them is due
     */
    record WaitPlanned(String gid, List<Integer> branchIndexes, long waitMillis) implements Command {

        public static final int SINCE_VERSION = 6;

        public WaitPlanned {
            branchIndexes = List.copyOf(branchIndexes);
        }

        @Override
        public int neededVersion() {
            return SINCE_VERSION;
        }
    }

    /** So many attempts failed that an operator should look at the transaction. */
    record AttentionNeeded(String gid, String reason) implements Command {}

    /** The callers of these TCC transactions are alive. Repetitions are harmless, so there is no natural key. */
    record Heartbeat(List<String> gids) implements Command {
        public Heartbeat {
            gids = List.copyOf(gids);
        }
    }

    /** An operator's order. {@code actor} and {@code reason} go to the audit trail. */
    record Operate(String gid, OperatorAction action, String actor, String reason) implements Command {

        private static final int CANCEL_SINCE_VERSION = 6;

        @Override
        public int neededVersion() {
            return action == OperatorAction.CANCEL ? CANCEL_SINCE_VERSION : 1;
        }
    }

    /** The orders of an operator. No order changes a decision. */
    enum OperatorAction {
        /** Skip the back-off of everything that is owed, and call blocked resources again. */
        RETRY,
        /** Stop calling participants; a deadline still decides. */
        PAUSE,
        /** Release the transaction if it is held, and otherwise end its pause. */
        RESUME,
        /** Finish as settled by hand: the coordinator makes no more calls. */
        SETTLE,
        /** Decide to cancel a transaction that {@linkplain Transaction#isCancellable allows it}. */
        CANCEL
    }

    /**
     * A process has taken over the log. The command carries the configured values, because the core has no
     * configuration.
     *
     * @param bootNumber    greater than any before; epochs begin with it
     * @param idSalt        part of the ids this process issues
     * @param limits        bounds in force from here on
     */
    record Boot(long bootNumber, long idSalt, Limits limits) implements Command {}

    /**
     * Stores, replaces or removes a value. Natural key: namespace, key and expected version.
     *
     * @param value           empty removes it
     * @param expectedVersion the version that is replaced; 0 if there is none. Another one changes nothing
     */
    record PutValue(String namespace, String key, String value, long expectedVersion) implements Command {
        @Override
        public int neededVersion() {
            return ValueTable.SINCE_VERSION;
        }
    }

    /** Holds every unfinished transaction. It is applied to restored data before a server uses it. */
    record HoldUnfinished() implements Command {
        @Override
        public int neededVersion() {
            return Hold.SINCE_VERSION;
        }
    }

    /** Entries from here on are applied by the rules of {@code version}. */
    record Activate(int version) implements Command {}
}
