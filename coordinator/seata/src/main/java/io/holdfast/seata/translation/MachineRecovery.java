package io.holdfast.seata.translation;

import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.RecoveryDirection;
import io.holdfast.core.ResourceClient;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.seata.codec.BranchStatus;
import io.holdfast.seata.codec.BranchType;
import io.holdfast.seata.codec.FieldReader;
import io.holdfast.seata.session.BranchCall;
import io.holdfast.seata.session.Delivery;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Asks an application to continue or compensate a state machine that has not ended. Thread-safe. */
public final class MachineRecovery {

    /** The id of a call that addresses a state machine as a whole. */
    private static final long STATE_MACHINE = -1;
    /** In the data of an earlier release, it stands for a state machine within another transaction. Its payload is a {@link RecoveryDirection}. */
    private static final String NESTED_BRANCH = Long.toString(STATE_MACHINE);

    private final Function<BranchCall, CompletableFuture<Delivery>> transport;
    private final Coordinator coordinator;

    public MachineRecovery(Function<BranchCall, CompletableFuture<Delivery>> transport, Coordinator coordinator) {
        this.transport = transport;
        this.coordinator = coordinator;
    }

    /** Whether the call addresses a state machine, and not an ordinary branch. */
    public static boolean handles(Transaction transaction, Call call) {
        return transaction.isPrepared() || call.branchId().equals(NESTED_BRANCH);
    }

    public CompletableFuture<Result> call(Transaction transaction, Call call) {
        return transaction.terms().kindTerms() instanceof KindTerms.StateMachine machine
                ? recover(machine, call)
                : completeNested(transaction, call);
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
        return transport.apply(sent).thenApply(
                delivery -> delivery.status() == completed
                        ? new Result.Success(false)
                        : PhaseTwo.failed(sent, delivery));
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
        return transport.apply(sent).thenCompose(delivery -> {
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
}
