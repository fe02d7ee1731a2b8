package io.holdfast.seata.translation;

import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.RecoveryDirection;
import io.holdfast.core.ResourceClient;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.holdfast.seata.codec.BranchStatus;
import io.holdfast.seata.codec.BranchType;
import io.holdfast.seata.session.BranchCall;
import io.holdfast.seata.session.Delivery;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;

/** Asks an application to continue or compensate a state machine that has not ended. Thread-safe. */
public final class MachineRecovery {

    /** The id of a call that addresses a state machine as a whole. */
    private static final long STATE_MACHINE = -1;

    private static final Result REPORT_MAY_BE_LOST = new Result.Unknown(Trouble.UNEXPECTED_ANSWER,
            "a node was down, so the state machine may have succeeded without a report. Settle the transaction if"
                    + " seata_state_machine_inst shows the status SU; otherwise retry it");

    private final Function<BranchCall, CompletableFuture<Delivery>> transport;
    private final Coordinator coordinator;
    private final LongFunction<CompletableFuture<Boolean>> isUninterruptedSince;

    /** @param isUninterruptedSince whether every node has accepted requests since a time */
    public MachineRecovery(Function<BranchCall, CompletableFuture<Delivery>> transport, Coordinator coordinator,
            LongFunction<CompletableFuture<Boolean>> isUninterruptedSince) {
        this.transport = transport;
        this.coordinator = coordinator;
        this.isUninterruptedSince = isUninterruptedSince;
    }

    public CompletableFuture<Result> call(Transaction transaction, KindTerms.StateMachine machine, Call call) {
        return mayRecover(transaction, machine).thenCompose(isSafe -> isSafe
                ? recover(machine, call)
                : CompletableFuture.completedFuture(REPORT_MAY_BE_LOST));
    }

    /** A client reports the end of a state machine only once, and compensates it on request even if it has succeeded. */
    private CompletableFuture<Boolean> mayRecover(Transaction transaction, KindTerms.StateMachine machine) {
        if (machine.direction() != RecoveryDirection.AFTER_TIMEOUT) {
            return CompletableFuture.completedFuture(true);
        }
        // The dispatcher's copy lacks later commands of operators.
        return isUninterruptedSince.apply(transaction.terms().createdWallMillis())
                .thenCombine(coordinator.peek(transaction.gid()),
                        (isUninterrupted, now) -> isUninterrupted || now != null
                                && now.audit().stream()
                                        .anyMatch(line -> line.action() == Command.OperatorAction.RETRY));
    }

    /** The result of a callback is the decision: success confirms, and failure cancels. */
    private CompletableFuture<Result> recover(KindTerms.StateMachine machine, Call call) {
        boolean isForward = machine.direction() == RecoveryDirection.FORWARD;
        // The client compares the name of the global status.
        String status = switch (machine.direction()) {
            case AFTER_TIMEOUT -> "TimeoutRollbacking";
            case FORWARD -> "CommitRetrying";
            case BACKWARD -> "RollbackRetrying";
        };
        String resourceId = machine.callback().owner();
        BranchCall sent = new BranchCall(isForward, call.gid(), STATE_MACHINE, BranchType.SAGA, resourceId,
                status.getBytes(StandardCharsets.UTF_8),
                new ResourceClient(resourceId.substring(0, resourceId.lastIndexOf('#')), "", "", 0),
                BranchCall.Audience.APPLICATION, true, call.timeoutMillis());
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
