package io.holdfast.engine.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.CallSummary;
import io.holdfast.core.Command;
import io.holdfast.core.Limits;
import io.holdfast.core.Payload;
import io.holdfast.core.SagaOrder;
import io.holdfast.wire.log.v1.Begin;
import io.holdfast.wire.log.v1.Header;
import io.holdfast.wire.log.v1.Label;
import io.holdfast.wire.log.v1.LogCommand;
import io.holdfast.wire.log.v1.Register;
import io.holdfast.wire.log.v1.Tried;
import java.util.ArrayList;
import java.util.List;

/** Converts log messages to commands, some parts of which the store uses too. Thread-safe: no state. */
final class CommandDecoder {

    private CommandDecoder() {
    }

    static Command command(LogCommand from, RepeatedTexts texts) throws InvalidProtocolBufferException {
        return switch (from.getCommandCase()) {
            case BEGIN -> begin(from.getBegin(), texts);
            case REGISTER -> register(from.getRegister());
            case BIND ->
                new Command.Bind(from.getBind().getGid(), from.getBind().getBranchId(), from.getBind().getAddress());
            case DECIDE -> decide(from.getDecide());
            case PREPARE -> {
                var p = from.getPrepare();
                yield new Command.Prepare(p.getGid(), KindCodec.callback(p.getCallback()), p.getGivenUpList(),
                        tryResults(p.getTryResultsList()));
            }
            case RESOLVE -> {
                var r = from.getResolve();
                yield new Command.Resolve(r.getGid(), KindCodec.kind(r.getKindValue()), decision(r.getDecision()),
                        r.getReason(), calls(r.getCalls()), r.getDelayMillis(), r.getResult());
            }
            case RECORD_STEP -> {
                var s = from.getRecordStep();
                yield new Command.RecordStep(s.getGid(), KindCodec.step(s.getStep()), payload(s.getResult()));
            }
            case SEND_SIGNAL -> WorkflowCodec.decode(from.getSendSignal());
            case AWAIT_SIGNAL -> WorkflowCodec.decode(from.getAwaitSignal());
            case REPORT_RESULT -> WorkflowCodec.decode(from.getReportResult());
            case ENLIST -> ResourceCodec.enlist(from.getEnlist());
            case REPORT -> ResourceCodec.report(from.getReport());
            case CONCLUDE ->
                new Command.Conclude(from.getConclude().getGid(), decision(from.getConclude().getDecision()));
            case RECOVER -> new Command.Recover(from.getRecover().getGid(),
                    ResourceCodec.direction(from.getRecover().getDirection()));
            case ANSWERED -> {
                var a = from.getAnswered();
                yield new Command.Answered(a.getGid(), a.getBranchIndex(), operation(a.getOperation()), a.getSuccess(),
                        a.getAlreadyDone(), a.getDetail(), a.hasSummary() ? summary(a.getSummary()) : null);
            }
            case ATTEMPT_FAILED -> {
                var f = from.getAttemptFailed();
                yield new Command.AttemptFailed(f.getGid(), f.getBranchIndex(), f.getDetail());
            }
            case ERROR_NOTED -> {
                var n = from.getErrorNoted();
                yield new Command.ErrorNoted(n.getGid(), n.getBranchIndex(), operation(n.getOperation()),
                        n.getDetail());
            }
            case WAIT_PLANNED -> {
                var planned = from.getWaitPlanned();
                yield new Command.WaitPlanned(planned.getGid(), planned.getBranchIndexesList(),
                        planned.getWaitMillis());
            }
            case ATTENTION_NEEDED ->
                new Command.AttentionNeeded(from.getAttentionNeeded().getGid(), from.getAttentionNeeded().getReason());
            case HEARTBEAT -> new Command.Heartbeat(from.getHeartbeat().getGidsList());
            case OPERATE -> {
                var o = from.getOperate();
                yield new Command.Operate(o.getGid(), action(o.getAction()), o.getActor(), o.getReason());
            }
            case BOOT -> new Command.Boot(from.getBoot().getBootNumber(), from.getBoot().getIdSalt(),
                    limits(from.getBoot().getLimits()));
            case ACTIVATE -> new Command.Activate(from.getActivate().getVersion());
            case HOLD_UNFINISHED -> new Command.HoldUnfinished();
            case PUT_VALUE -> {
                var p = from.getPutValue();
                yield new Command.PutValue(p.getNamespace(), p.getKey(), p.getValue(), p.getExpectedVersion());
            }
            case COMMAND_NOT_SET -> throw unknownCommand();
        };
    }

    private static Command begin(Begin from, RepeatedTexts texts) throws InvalidProtocolBufferException {
        Mode mode = mode(from.getMode());
        Attributes attributes = attributes(from.getAttributes(), texts);
        return new Command.Begin(from.getGid(), mode, from.getDeadlineMillis(),
                from.hasPolicy() ? policy(from.getPolicy()) : CallPolicy.NATIVE,
                from.hasOrder() ? order(from.getOrder()) : SagaOrder.SEQUENTIAL, attributes,
                branches(from.getBranchesList()), from.getLookedAt(),
                from.hasKindTerms() ? KindCodec.terms(from.getKindTerms()) : KindCodec.implied(mode, attributes),
                from.hasImported() ? ImportCodec.decode(from.getImported()) : null);
    }

    private static Command register(Register from) throws InvalidProtocolBufferException {
        List<Command.Tried> tried = new ArrayList<>(from.getTriedCount());
        for (Tried one : from.getTriedList()) {
            tried.add(new Command.Tried(one.getBranchId(), one.hasResult() ? payload(one.getResult()) : null));
        }
        return new Command.Register(from.getGid(), branches(from.getBranchesList()), from.getJoined(), tried,
                from.getKindValue() == 0 ? null : KindCodec.kind(from.getKindValue()));
    }

    private static List<BranchSpec> branches(List<io.holdfast.wire.log.v1.BranchSpec> from) {
        List<BranchSpec> branches = new ArrayList<>(from.size());
        from.forEach(branch -> branches.add(branch(branch)));
        return branches;
    }

    static BranchSpec branch(io.holdfast.wire.log.v1.BranchSpec from) {
        return new BranchSpec(from.getBranchId(), from.getForwardUrl(), from.getBackwardUrl(),
                payload(from.getPayload()));
    }

    static Attributes attributes(io.holdfast.wire.log.v1.Attributes from, RepeatedTexts texts) {
        List<Attributes.Header> headers = new ArrayList<>(from.getHeadersCount());
        for (Header header : from.getHeadersList()) {
            headers.add(new Attributes.Header(texts.shared(header.getName()), texts.shared(header.getValue())));
        }
        List<Attributes.Label> labels = new ArrayList<>(from.getLabelsCount());
        for (Label label : from.getLabelsList()) {
            labels.add(new Attributes.Label(texts.shared(label.getName()), texts.shared(label.getValue())));
        }
        return new Attributes(texts.shared(from.getWire()), from.getTraceparent(), from.getBusinessKey(),
                from.getCustomData(), headers, from.getWaitResult(), labels);
    }

    static CallPolicy policy(io.holdfast.wire.log.v1.CallPolicy from) {
        return new CallPolicy(from.getRequestTimeoutMillis(), from.getRetryBaseMillis(), from.getRetryCapMillis(),
                from.getOngoingMillis(), from.getRetryLimit());
    }

    static SagaOrder order(io.holdfast.wire.log.v1.SagaOrder from) {
        return new SagaOrder(from.getConcurrent(),
                from.getPredecessorsList().stream().map(p -> p.getBranchIndexList()).toList(), from.getReversed(),
                from.getEndsWithListener());
    }

    private static List<Command.TryResult> tryResults(List<io.holdfast.wire.log.v1.TryResult> from) {
        List<Command.TryResult> results = new ArrayList<>(from.size());
        from.forEach(r -> results.add(new Command.TryResult(r.getBranchId(), payload(r.getPayload()))));
        return results;
    }

    private static Command decide(io.holdfast.wire.log.v1.Decide from) throws InvalidProtocolBufferException {
        return new Command.Decide(from.getGid(), decision(from.getDecision()), from.getReason(),
                tryResults(from.getTryResultsList()),
                from.hasCalls() ? calls(from.getCalls()) : Command.CallChanges.NONE, from.getGivenUpList(),
                from.getKindValue() == 0 ? null : KindCodec.kind(from.getKindValue()), from.getByOperator());
    }

    static Decision decision(io.holdfast.wire.log.v1.Decision from) throws InvalidProtocolBufferException {
        return switch (from) {
            case DECISION_CONFIRM -> Decision.CONFIRM;
            case DECISION_CANCEL -> Decision.CANCEL;
            case DECISION_UNSPECIFIED, UNRECOGNIZED -> throw unknown("decision");
        };
    }

    private static Command.CallChanges calls(io.holdfast.wire.log.v1.CallChanges from) {
        return new Command.CallChanges(from.getRequestTimeoutMillis(), from.getRetryMillis(), from.getHeadersList()
                .stream().map(header -> new Attributes.Header(header.getName(), header.getValue())).toList());
    }

    static Limits limits(io.holdfast.wire.log.v1.Limits from) {
        return new Limits(from.getMaxUnfinished(), from.getMaxLiveBytes(), from.getMaxBranches(),
                from.getMaxFinished());
    }

    static CallSummary summary(io.holdfast.wire.log.v1.CallSummary from) {
        return new CallSummary(from.getAttempts(), from.getFirstStartWallMillis(), from.getLastTookMillis());
    }

    static Payload payload(ByteString bytes) {
        return Payload.of(bytes.toByteArray());
    }

    static Mode mode(io.holdfast.wire.log.v1.Mode from) throws InvalidProtocolBufferException {
        return switch (from) {
            case MODE_TCC -> Mode.TCC;
            case MODE_SAGA -> Mode.SAGA;
            case MODE_UNSPECIFIED, UNRECOGNIZED -> throw unknown("mode");
        };
    }

    private static Operation operation(io.holdfast.wire.log.v1.Operation from) throws InvalidProtocolBufferException {
        return switch (from) {
            case OPERATION_TRY -> Operation.TRY;
            case OPERATION_CONFIRM -> Operation.CONFIRM;
            case OPERATION_CANCEL -> Operation.CANCEL;
            case OPERATION_ACTION -> Operation.ACTION;
            case OPERATION_COMPENSATE -> Operation.COMPENSATE;
            case OPERATION_UNSPECIFIED, UNRECOGNIZED -> throw unknown("operation");
        };
    }

    static Command.OperatorAction action(io.holdfast.wire.log.v1.OperatorAction from)
            throws InvalidProtocolBufferException {
        return switch (from) {
            case OPERATOR_ACTION_RETRY -> Command.OperatorAction.RETRY;
            case OPERATOR_ACTION_PAUSE -> Command.OperatorAction.PAUSE;
            case OPERATOR_ACTION_RESUME -> Command.OperatorAction.RESUME;
            case OPERATOR_ACTION_SETTLE -> Command.OperatorAction.SETTLE;
            case OPERATOR_ACTION_CANCEL -> Command.OperatorAction.CANCEL;
            case OPERATOR_ACTION_UNSPECIFIED, UNRECOGNIZED -> throw unknown("operator action");
        };
    }

    static InvalidProtocolBufferException unknown(String what) {
        return new InvalidProtocolBufferException(
                "the entry holds a value of " + what + " that this build does not know: it was written by a newer one");
    }

    static InvalidProtocolBufferException unknownCommand() {
        return new InvalidProtocolBufferException(
                "the entry holds a command that this build does not know: it was written by a newer one");
    }
}
