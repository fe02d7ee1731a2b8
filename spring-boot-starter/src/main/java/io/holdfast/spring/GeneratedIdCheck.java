package io.holdfast.spring;

import io.holdfast.client.Fingerprint;
import io.holdfast.client.ParticipantAdvice.Gate;
import java.lang.reflect.Method;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Check P14 at run time: a Try or action generates the id of the entity that is its payload. Phase 2 would get it without that id. */
final class GeneratedIdCheck {

    static final String CODE = "P14";

    private GeneratedIdCheck() {
    }

    /** Only a fence that rolls the operation back can refuse it before any effect. */
    static boolean appliesTo(ParticipantDefinition definition, Method operation) {
        return definition.style() == FenceStyle.TRANSACTION && !definition.fenceKind().equals("xa")
                && !ParticipantDefinition.isPhaseTwo(operation) && operation.getParameterCount() == 1
                && isMutable(operation.getParameterTypes()[0])
                && DeclarationChecks.isOn(definition.beans(), CODE);
    }

    /** An entity of MyBatis needs no annotation. */
    private static boolean isMutable(Class<?> type) {
        return !type.isPrimitive() && !type.isRecord() && !type.isEnum() && !ReachableCode.isLibrary(type);
    }

    @SuppressWarnings("NullAway") // it does not infer the type of the inner lambda
    static Gate within(Gate fence, @Nullable Object payload) {
        if (payload == null) {
            return fence;
        }
        String id = Fingerprint.idOf(payload);
        return remainder -> fence.pass(() -> OperationWatch.checked(remainder, () -> requireSame(id, payload)));
    }

    private static void requireSame(String id, Object payload) {
        if (!Objects.equals(id, Fingerprint.idOf(payload))) {
            throw new IllegalStateException(
                    "[holdfast " + CODE + "] the operation has generated the id of its payload, "
                            + payload.getClass().getSimpleName()
                            + ". Confirm, Cancel and Compensate get the payload without it."
                            + " Assign the id in the caller. If they find the row by another key, set "
                            + DeclarationChecks.SETTING + "=" + CODE);
        }
    }
}
