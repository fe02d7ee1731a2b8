package io.holdfast.engine.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.api.Mode;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Attributes;
import io.holdfast.core.Callback;
import io.holdfast.core.KindTerms;
import io.holdfast.core.LegacyKinds;
import io.holdfast.core.WorkflowStep;
import io.holdfast.wire.log.v1.Kind;
import io.holdfast.wire.log.v1.StepPhase;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Converts kinds, callbacks and workflow steps, which the log and the store share. Thread-safe: no state. */
final class KindCodec {

    private KindCodec() {
    }

    static Kind encode(@Nullable TransactionKind kind) {
        return kind == null ? Kind.KIND_UNSPECIFIED : switch (kind) {
            case TCC -> Kind.KIND_TCC;
            case SAGA -> Kind.KIND_SAGA;
            case XA -> Kind.KIND_XA;
            case MESSAGE -> Kind.KIND_MESSAGE;
            case WORKFLOW -> Kind.KIND_WORKFLOW;
        };
    }

    static TransactionKind kind(int number) throws InvalidProtocolBufferException {
        return switch (Objects.requireNonNullElse(Kind.forNumber(number), Kind.UNRECOGNIZED)) {
            case KIND_TCC -> TransactionKind.TCC;
            case KIND_SAGA -> TransactionKind.SAGA;
            case KIND_XA -> TransactionKind.XA;
            case KIND_MESSAGE -> TransactionKind.MESSAGE;
            case KIND_WORKFLOW -> TransactionKind.WORKFLOW;
            case KIND_UNSPECIFIED, UNRECOGNIZED -> throw CommandDecoder.unknown("kind");
        };
    }

    static io.holdfast.wire.log.v1.KindTerms encode(KindTerms terms) {
        var to = io.holdfast.wire.log.v1.KindTerms.newBuilder().setKind(encode(terms.kind()));
        return (switch (terms) {
            case KindTerms.Plain plain -> to;
            case KindTerms.Delayed delayed -> to.setDelayMillis(delayed.delayMillis());
            case KindTerms.Managed managed -> to.setManaged(ResourceCodec.encode(managed));
            case KindTerms.StateMachine machine -> {
                to.setCallback(encode(machine.callback())).setDirection(ResourceCodec.encode(machine.direction()));
                yield machine.timeoutMillis() == machine.callback().afterMillis()
                        ? to
                        : to.setTimeoutMillis(machine.timeoutMillis());
            }
            case KindTerms.PreparedTcc tcc -> to.setCallback(encode(tcc.callback()));
            case KindTerms.Message message ->
                to.setCallback(encode(message.callback())).setDelayMillis(message.delayMillis())
                        .setFingerprint(message.fingerprint()).setDueWallMillis(message.dueWallMillis());
            case KindTerms.Workflow workflow ->
                to.setCallback(encode(workflow.callback())).setResult(workflow.result()).setResumed(workflow.resumed());
        }).build();
    }

    static KindTerms terms(io.holdfast.wire.log.v1.KindTerms from) throws InvalidProtocolBufferException {
        TransactionKind kind = kind(from.getKindValue());
        if (from.hasManaged()) {
            return ResourceCodec.managed(from.getManaged());
        }
        if (!from.hasCallback()) {
            return from.getDelayMillis() == 0
                    ? new KindTerms.Plain(kind)
                    : new KindTerms.Delayed(kind, from.getDelayMillis());
        }
        Callback callback = callback(from.getCallback());
        return switch (kind) {
            case TCC -> new KindTerms.PreparedTcc(callback);
            case MESSAGE ->
                new KindTerms.Message(callback, from.getDelayMillis(), from.getFingerprint(), from.getDueWallMillis());
            case WORKFLOW -> new KindTerms.Workflow(callback, from.getResult(), from.getResumed());
            case SAGA -> new KindTerms.StateMachine(callback, ResourceCodec.direction(from.getDirection()),
                    from.hasTimeoutMillis() ? from.getTimeoutMillis() : callback.afterMillis());
            case XA -> throw CommandDecoder.unknown("prepared kind");
        };
    }

    /** The terms of a record that has no typed ones. */
    static KindTerms implied(Mode mode, Attributes attributes) {
        return LegacyKinds.terms(mode, attributes, LegacyDelay::millis);
    }

    static io.holdfast.wire.log.v1.Callback encode(Callback callback) {
        return io.holdfast.wire.log.v1.Callback.newBuilder().setUrl(callback.url())
                .setAfterMillis(callback.afterMillis()).setOwner(callback.owner()).build();
    }

    static Callback callback(io.holdfast.wire.log.v1.Callback from) {
        return new Callback(from.getUrl(), from.getAfterMillis(), from.getOwner());
    }

    static io.holdfast.wire.log.v1.WorkflowStep encode(WorkflowStep step) {
        StepPhase phase = switch (step.phase()) {
            case ACTION -> StepPhase.STEP_PHASE_ACTION;
            case BUSINESS -> StepPhase.STEP_PHASE_BUSINESS;
            case COMMIT -> StepPhase.STEP_PHASE_COMMIT;
            case ROLLBACK -> StepPhase.STEP_PHASE_ROLLBACK;
        };
        return io.holdfast.wire.log.v1.WorkflowStep.newBuilder().setId(step.id()).setPhase(phase)
                .setSucceeded(step.succeeded()).build();
    }

    static WorkflowStep step(io.holdfast.wire.log.v1.WorkflowStep from) throws InvalidProtocolBufferException {
        WorkflowStep.Phase phase = switch (from.getPhase()) {
            case STEP_PHASE_ACTION -> WorkflowStep.Phase.ACTION;
            case STEP_PHASE_BUSINESS -> WorkflowStep.Phase.BUSINESS;
            case STEP_PHASE_COMMIT -> WorkflowStep.Phase.COMMIT;
            case STEP_PHASE_ROLLBACK -> WorkflowStep.Phase.ROLLBACK;
            case STEP_PHASE_UNSPECIFIED, UNRECOGNIZED -> throw CommandDecoder.unknown("step phase");
        };
        return new WorkflowStep(from.getId(), phase, from.getSucceeded());
    }
}
