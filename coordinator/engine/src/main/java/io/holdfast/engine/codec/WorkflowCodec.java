package io.holdfast.engine.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.core.Command;
import io.holdfast.core.Signal;
import io.holdfast.core.Wait;
import io.holdfast.core.WorkflowState;
import io.holdfast.wire.log.v1.AwaitSignal;
import io.holdfast.wire.log.v1.LogCommand;
import io.holdfast.wire.log.v1.ReportResult;
import io.holdfast.wire.log.v1.SendSignal;
import io.holdfast.wire.store.v1.WaitStatus;
import java.util.ArrayList;
import java.util.List;

/** Converts the commands and the stored state of signals, waits and results. Thread-safe: no state. */
final class WorkflowCodec {

    private WorkflowCodec() {
    }

    static void encode(Command.OfWorkflow command, LogCommand.Builder to) {
        switch (command) {
            case Command.SendSignal send -> to.setSendSignal(SendSignal.newBuilder().setGid(send.gid())
                    .setName(send.name()).setId(send.id()).setPayload(CommandEncoder.bytes(send.payload()))
                    .setReceived(send.isReceived()));
            case Command.Await await -> to.setAwaitSignal(AwaitSignal.newBuilder().setGid(await.gid())
                    .setBranchId(await.branchId()).setStep(await.step()).setName(await.name())
                    .setTimeoutMillis(await.timeoutMillis()).setUnreadableId(await.unreadableId()));
            case Command.ReportResult report -> to.setReportResult(ReportResult.newBuilder().setGid(report.gid())
                    .setBranchId(report.branchId()).setResult(report.result()));
        }
    }

    static Command decode(SendSignal from) {
        return new Command.SendSignal(from.getGid(), from.getName(), from.getId(),
                CommandDecoder.payload(from.getPayload()), from.getReceived());
    }

    static Command decode(AwaitSignal from) {
        return new Command.Await(from.getGid(), from.getBranchId(), from.getStep(), from.getName(),
                from.getTimeoutMillis(), from.getUnreadableId());
    }

    static Command decode(ReportResult from) {
        return new Command.ReportResult(from.getGid(), from.getBranchId(), from.getResult());
    }

    static io.holdfast.wire.store.v1.WorkflowState encode(WorkflowState state) {
        var to = io.holdfast.wire.store.v1.WorkflowState.newBuilder().addAllExpiredNames(state.expiredNames())
                .setResult(state.result());
        for (Signal signal : state.signals()) {
            to.addSignalsBuilder().setName(signal.name()).setId(signal.id())
                    .setPayload(CommandEncoder.bytes(signal.payload())).setSentWallMillis(signal.sentWallMillis())
                    .setReceived(signal.isReceived());
        }
        for (Wait wait : state.waits()) {
            to.addWaitsBuilder().setBranchIndex(wait.branchIndex()).setStep(wait.step()).setName(wait.name())
                    .setUntilMillis(wait.untilMillis()).setUntilWallMillis(wait.untilWallMillis())
                    .setStatus(encode(wait.status())).setSignalId(wait.signalId());
        }
        return to.build();
    }

    static WorkflowState decode(io.holdfast.wire.store.v1.WorkflowState from, RepeatedTexts texts)
            throws InvalidProtocolBufferException {
        List<Wait> waits = new ArrayList<>();
        for (var wait : from.getWaitsList()) {
            waits.add(new Wait(wait.getBranchIndex(), wait.getStep(), texts.shared(wait.getName()),
                    wait.getUntilMillis(), wait.getUntilWallMillis(), decode(wait.getStatus()), wait.getSignalId()));
        }
        List<Signal> signals = from.getSignalsList().stream()
                .map(signal -> new Signal(texts.shared(signal.getName()), signal.getId(),
                        CommandDecoder.payload(signal.getPayload()), signal.getSentWallMillis(), signal.getReceived()))
                .toList();
        return new WorkflowState(signals, waits, from.getExpiredNamesList(), from.getResult());
    }

    private static WaitStatus encode(Wait.Status status) {
        return switch (status) {
            case SUSPENDED -> WaitStatus.WAIT_STATUS_SUSPENDED;
            case UNVERIFIED -> WaitStatus.WAIT_STATUS_UNVERIFIED;
            case SIGNALLED -> WaitStatus.WAIT_STATUS_SIGNALLED;
            case TIMED_OUT -> WaitStatus.WAIT_STATUS_TIMED_OUT;
        };
    }

    private static Wait.Status decode(WaitStatus status) throws InvalidProtocolBufferException {
        return switch (status) {
            case WAIT_STATUS_SUSPENDED -> Wait.Status.SUSPENDED;
            case WAIT_STATUS_UNVERIFIED -> Wait.Status.UNVERIFIED;
            case WAIT_STATUS_SIGNALLED -> Wait.Status.SIGNALLED;
            case WAIT_STATUS_TIMED_OUT -> Wait.Status.TIMED_OUT;
            case WAIT_STATUS_UNSPECIFIED, UNRECOGNIZED -> throw CommandDecoder.unknown("wait status");
        };
    }
}
