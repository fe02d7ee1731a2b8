package io.holdfast.seata.translation;

import io.holdfast.api.State;
import io.holdfast.core.Branch;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.RecoveryDirection;
import io.holdfast.core.ResourceClient;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.holdfast.seata.codec.BranchStatus;
import io.holdfast.seata.codec.BranchType;
import io.holdfast.seata.codec.FieldReader;
import io.holdfast.seata.session.BranchCall;
import io.holdfast.seata.session.Delivery;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;

/** Asks an application to continue or compensate a state machine that has not ended. Thread-safe. */
public final class MachineRecovery {

    /** The id of a call that addresses a state machine as a whole. */
    private static final long STATE_MACHINE = -1;
    /** The branch that stands for a state machine within another transaction. Its payload is a {@link RecoveryDirection}. */
    static final String NESTED_BRANCH = Long.toString(STATE_MACHINE);
    /** Takes the place of the branch id in the incident of a recovery. */
    static final String RECOVERY = "recovery";
    private static final Result WRITES_MAY_HAVE_ESCAPED = new Result.Unknown(Trouble.UNEXPECTED_ANSWER,
            "a state machine ran in this transaction, and its client made any later writes outside of it. Undo those,"
                    + " then force a retry to compensate the state machine");

    private static final Result REPORT_MAY_BE_LOST = new Result.Unknown(Trouble.UNEXPECTED_ANSWER,
            "the state machine may have succeeded without a report, or begun to compensate. Check seata_state_machine_inst"
                    + " and seata_state_inst, also for its sub-machines, before you force a retry or settle the transaction");

    private final Function<BranchCall, CompletableFuture<Delivery>> transport;
    private final Coordinator coordinator;
    private final TranslationOptions options;
    private final InstantSource clock;
    private final LongFunction<CompletableFuture<Boolean>> isUninterruptedSince;

    /** @param isUninterruptedSince whether every node has accepted requests since a time */
    public MachineRecovery(Function<BranchCall, CompletableFuture<Delivery>> transport, Coordinator coordinator,
            TranslationOptions options, LongFunction<CompletableFuture<Boolean>> isUninterruptedSince,
            InstantSource clock) {
        this.clock = clock;
        this.options = options;
        this.transport = transport;
        this.coordinator = coordinator;
        this.isUninterruptedSince = isUninterruptedSince;
    }

    /** Whether the call addresses a state machine, and not an ordinary branch. */
    public static boolean handles(Transaction transaction, Call call) {
        return transaction.isPrepared() || call.branchId().equals(NESTED_BRANCH);
    }

    /** Whether a retry by an operator allows the recovery of a state machine whose state may have changed without a report. */
    public static boolean isUnreported(Transaction transaction) {
        if (transaction.terms().kindTerms() instanceof KindTerms.StateMachine machine) {
            return transaction.isPrepared() && machine.direction() != RecoveryDirection.BACKWARD;
        }
        Branch nested = transaction.hasResources() ? transaction.branch(NESTED_BRANCH) : null;
        return nested != null && transaction.state() == State.CONFIRMING && !nested.forwardUrl().isEmpty()
                && nested.forward() != Branch.Progress.DONE;
    }

    /** Whether a retry by an operator allows the rollback of a transaction that has run a state machine. */
    public static boolean compensatesNested(Transaction transaction) {
        Branch nested = transaction.hasResources() ? transaction.branch(NESTED_BRANCH) : null;
        return nested != null && transaction.state() == State.CANCELLING && nested.backward() != Branch.Progress.DONE;
    }

    public CompletableFuture<Result> call(Transaction transaction, Call call) {
        if (!(transaction.terms().kindTerms() instanceof KindTerms.StateMachine machine)) {
            return completeNested(transaction, call);
        }
        return mayRecover(transaction, machine).thenCompose(isSafe -> isSafe
                ? recover(machine, call)
                : CompletableFuture.completedFuture(REPORT_MAY_BE_LOST));
    }

    /** A client reports the end of a state machine only once, and compensates it on request even if it has succeeded. */
    private CompletableFuture<Boolean> mayRecover(Transaction transaction, KindTerms.StateMachine machine) {
        boolean isAccepted = options.accepts(Risk.STATE_MACHINE_TIMEOUTS);
        boolean isForward = machine.direction() == RecoveryDirection.FORWARD;
        if (machine.direction() == RecoveryDirection.BACKWARD || isForward && isAccepted) {
            return CompletableFuture.completedFuture(true);
        }
        long begin = transaction.terms().createdWallMillis();
        return lastRetryByOperator(transaction).thenCompose(retry -> {
            // Until its timeout, a client refuses to continue a state machine that has crashed while compensating.
            boolean isInTime = !isForward || clock.millis() - retry.orElse(begin) < machine.timeoutMillis() / 2;
            return isInTime && retry.isEmpty() && (isForward || isAccepted)
                    ? isUninterruptedSince.apply(begin)
                    : CompletableFuture.completedFuture(isInTime && retry.isPresent());
        });
    }

    /** The dispatcher's copy of the transaction lacks later commands of operators. */
    private CompletableFuture<OptionalLong> lastRetryByOperator(Transaction transaction) {
        return coordinator.peek(transaction.gid()).thenApply(now -> now == null
                ? OptionalLong.empty()
                : now.audit().stream()
                        .filter(line -> line.action() == Command.OperatorAction.RETRY
                                && line.stateBefore() == now.state())
                        .mapToLong(Transaction.Audit::wallMillis).max());
    }

    /** A commit lets the state machine finish in its own direction, and a rollback compensates it. */
    private CompletableFuture<Result> completeNested(Transaction transaction, Call call) {
        boolean isCommit = call.operation().isForward();
        BranchCall sent = request(call,
                Objects.requireNonNull(Objects.requireNonNull(transaction.branch(NESTED_BRANCH)).resource()).id(),
                isCommit
                        ? new FieldReader(call.body().bytes()).constant(RecoveryDirection.values())
                        : RecoveryDirection.BACKWARD);
        BranchStatus completed = sent.isCommit() ? BranchStatus.COMMITTED : BranchStatus.ROLLBACKED;
        return lastRetryByOperator(transaction).thenCompose(retry -> {
            if (retry.isEmpty() && !options.accepts(Risk.NESTED_STATE_MACHINES)) {
                return CompletableFuture.completedFuture(isCommit ? REPORT_MAY_BE_LOST : WRITES_MAY_HAVE_ESCAPED);
            }
            return transport.apply(sent).thenCompose(delivery -> review(sent, delivery)).thenApply(
                    delivery -> delivery.status() == completed
                            ? new Result.Success(false)
                            : PhaseTwo.failed(sent, delivery));
        });
    }

    private static BranchCall request(Call call, String resourceId, RecoveryDirection direction) {
        // The client compares the name of the global status.
        String status = switch (direction) {
            case AFTER_TIMEOUT -> "TimeoutRollbacking";
            case FORWARD -> "CommitRetrying";
            case BACKWARD -> "RollbackRetrying";
        };
        return new BranchCall(direction == RecoveryDirection.FORWARD, call.gid(), STATE_MACHINE, BranchType.SAGA,
                resourceId,
                status.getBytes(StandardCharsets.UTF_8),
                new ResourceClient(resourceId.substring(0, resourceId.lastIndexOf('#')), "", "", 0),
                BranchCall.Audience.APPLICATION, call.timeoutMillis());
    }

    /** The result of a callback is the decision: success confirms, and failure cancels. */
    private CompletableFuture<Result> recover(KindTerms.StateMachine machine, Call call) {
        BranchCall sent = request(call, machine.callback().owner(), machine.direction());
        boolean isForward = sent.isCommit();
        return transport.apply(sent).thenCompose(delivery -> review(sent, delivery)).thenCompose(delivery -> {
            if (delivery.status() == (isForward
                    ? BranchStatus.ROLLBACK_FAILED_RETRYABLE
                    : BranchStatus.COMMIT_FAILED_RETRYABLE)) {
                return coordinator.submit(new Command.Recover(call.gid(),
                        isForward ? RecoveryDirection.BACKWARD : RecoveryDirection.FORWARD))
                        .handle((reply, failure) -> new Result.Ongoing("the state machine changes its direction"));
            }
            return CompletableFuture.completedFuture(switch (delivery.status()) {
                case COMMITTED -> new Result.Success(false);
                case ROLLBACKED, PHASE_ONE_FAILED -> new Result.Failure("the state machine has not succeeded");
                default -> PhaseTwo.failed(sent, delivery);
            });
        });
    }

    /** The report that precedes this response can be lost, and a client that cannot find the state machine sends none. */
    private CompletableFuture<Delivery> review(BranchCall sent, Delivery delivery) {
        boolean hasEnded = switch (delivery.status()) {
            case COMMITTED, ROLLBACKED, PHASE_ONE_FAILED -> true;
            default -> false;
        };
        return hasEnded && !options.accepts(Risk.STATE_MACHINE_RECOVERIES)
                ? Incident.recorder(coordinator)
                        .record(Incident.RECOVERED_MACHINE, sent.xid(), RECOVERY, sent.origin(), Payload.EMPTY)
                        .thenApply(recorded -> delivery)
                : CompletableFuture.completedFuture(delivery);
    }
}
