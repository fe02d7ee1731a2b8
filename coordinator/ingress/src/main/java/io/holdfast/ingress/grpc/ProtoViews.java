package io.holdfast.ingress.grpc;

import io.holdfast.admin.command.BatchCommand;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.ingress.view.BatchView;
import io.holdfast.ingress.view.DetailView;
import io.holdfast.ingress.view.LockViews;
import io.holdfast.ingress.view.StatusView;
import io.holdfast.ingress.view.SummaryView;
import io.holdfast.rpc.v1.OperateAllReply;
import io.holdfast.rpc.v1.TransactionStatus;
import io.holdfast.rpc.v1.TransactionSummary;
import java.util.List;

/** The views of transactions as gRPC messages. */
final class ProtoViews {

    private static final ProtoMapping SUMMARY = new ProtoMapping(SummaryView.class, TransactionSummary.getDescriptor());
    private static final ProtoMapping DETAILS = new ProtoMapping(DetailView.class,
            io.holdfast.rpc.v1.Transaction.getDescriptor());
    private static final ProtoMapping BATCH = new ProtoMapping(BatchView.class, OperateAllReply.getDescriptor());

    private ProtoViews() {
    }

    static TransactionStatus status(Transaction transaction, boolean changed) {
        return status(StatusView.of(transaction), changed);
    }

    /** Every command returns a status, so it is copied without reflection. */
    static TransactionStatus status(StatusView view, boolean changed) {
        return TransactionStatus.newBuilder().setGid(view.gid()).setBusinessKey(view.businessKey())
                .setModeValue(ProtoEnum.MODE.number(view.mode())).setKindValue(ProtoEnum.KIND.number(view.kind()))
                .setStateValue(ProtoEnum.STATE.number(view.state()))
                .setDecisionValue(ProtoEnum.DECISION.number(view.decision())).setReason(view.reason())
                .setPrepared(view.prepared()).setFinished(view.finished()).setChanged(changed).build();
    }

    /** @param calls the calls that are pending now */
    static TransactionSummary summary(Transaction transaction, List<PendingCall> calls) {
        return SUMMARY.copy(SummaryView.of(transaction, calls), TransactionSummary.newBuilder()).build();
    }

    static io.holdfast.rpc.v1.Transaction details(TransactionView found) {
        return DETAILS.copy(DetailView.of(found, new LockViews(false)), io.holdfast.rpc.v1.Transaction.newBuilder())
                .build();
    }

    static OperateAllReply batch(BatchCommand.Result result) {
        return BATCH.copy(BatchView.of(result, ""), OperateAllReply.newBuilder()).build();
    }
}
