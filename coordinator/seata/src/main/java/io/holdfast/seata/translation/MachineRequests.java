package io.holdfast.seata.translation;

import io.holdfast.api.TransactionKind;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.RecoveryDirection;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.seata.codec.MessageType;
import io.holdfast.seata.codec.Messages;
import io.holdfast.seata.codec.Request;
import io.holdfast.seata.session.Client;
import io.holdfast.seata.session.Invocation;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Translates the begin, the states and the reported end of a state machine. Thread-safe: no state. */
final class MachineRequests {

    private MachineRequests() {
    }

    static KindTerms terms(Client client, long timeoutMillis) {
        String engine = client.stateMachineResourceId();
        return new KindTerms.StateMachine(
                new Callback(Addresses.of(ResourceType.SAGA, client.application(), engine), timeoutMillis, engine),
                RecoveryDirection.AFTER_TIMEOUT);
    }

    /** A state machine needs only an id for its own log. It can also continue or compensate after its end. */
    static CompletableFuture<byte[]> registerState(Coordinator coordinator, Invocation invocation, String xid) {
        return coordinator.find(xid).thenApply(view -> view != null && view.transaction().hasResources()
                ? Messages.branchRegistered(invocation.newId())
                : BranchRequests.unknownTransaction(MessageType.BRANCH_REGISTER));
    }

    /** A state machine that starts within another transaction takes its xid, but its report does not decide that transaction. */
    static CompletableFuture<byte[]> report(Coordinator coordinator, Client client, Request.Report report) {
        return coordinator.peek(report.xid()).thenCompose(transaction -> {
            Command command = commandOf(report);
            return command == null || transaction == null || !isMachineOf(client, transaction)
                    ? GlobalRequests.status(coordinator, MessageType.REPORT, report.xid())
                    : Failures.submit(coordinator, command).thenApply(
                            reply -> GlobalRequests.statusOf(MessageType.REPORT, GlobalRequests.ownTransaction(reply)));
        });
    }

    private static boolean isMachineOf(Client client, Transaction transaction) {
        return transaction.terms().kindTerms() instanceof KindTerms.StateMachine machine
                && machine.callback().owner().equals(client.stateMachineResourceId());
    }

    private static @Nullable Command commandOf(Request.Report report) {
        String xid = report.xid();
        return switch (report.status()) {
            case COMMITTED -> Command.Resolve.confirm(xid, TransactionKind.SAGA, Command.CallChanges.NONE, 0);
            case ROLLBACKED -> Command.Resolve.cancel(xid, TransactionKind.SAGA, "its state machine was compensated");
            case FINISHED -> Command.Resolve.cancel(xid, TransactionKind.SAGA, "its state machine has failed");
            case COMMIT_RETRYING -> new Command.Recover(xid, RecoveryDirection.FORWARD);
            case UNKNOWN, ROLLBACK_RETRYING, TIMEOUT_ROLLBACK_RETRYING ->
                new Command.Recover(xid, RecoveryDirection.BACKWARD);
            default -> null;
        };
    }
}
