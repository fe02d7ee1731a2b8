package io.holdfast.spring;

import io.holdfast.client.Fingerprint;
import io.holdfast.client.ParticipantAdvice.Gate;
import java.lang.reflect.Method;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Check P14 at run time: a Try or action generates the id of an entity in its payload. Phase 2 would get it without that id. */
final class GeneratedIdCheck {

    static final String CODE = "P14";
    private static final OperationWatch<Map<Object, String>> OF_OPERATION = new OperationWatch<>(Map::of,
            ids -> ids.forEach(GeneratedIdCheck::requireSame));

    private GeneratedIdCheck() {
    }

    static boolean appliesTo(ParticipantDefinition definition, Method operation) {
        return definition.style() != FenceStyle.STEPS && !definition.fenceKind().equals("xa")
                && !ParticipantDefinition.isPhaseTwo(operation) && operation.getParameterCount() == 1
                && mayHoldEntities(definition, operation.getParameterTypes()[0])
                && DeclarationChecks.isOn(definition.beans(), CODE);
    }

    /** Check D01 allows only immutable classes. */
    private static boolean mayHoldEntities(ParticipantDefinition definition, Class<?> payload) {
        return !payload.isPrimitive() && payload != String.class && !DeclarationChecks.isOn(definition.beans(), "D01")
                || isMutable(payload);
    }

    /** An entity of MyBatis needs no annotation. */
    private static boolean isMutable(Class<?> type) {
        return !type.isPrimitive() && !type.isArray() && !type.isRecord() && !type.isEnum()
                && !ReachableCode.isLibrary(type);
    }

    static Gate within(Gate fence, @Nullable Object payload) {
        if (payload == null) {
            return fence;
        }
        Map<Object, String> ids = new IdentityHashMap<>();
        HeldObjects.inPayload(payload).stream().filter(part -> isMutable(part.getClass()))
                .forEach(part -> ids.put(part, Fingerprint.idOf(part)));
        return OF_OPERATION.within(fence, () -> ids);
    }

    /** Called before a commit, so that an operation whose fence opens no transaction is refused before that write. */
    static void beforeCommit() {
        Map<Object, String> ids = OF_OPERATION.current();
        if (ids != null) {
            ids.forEach(GeneratedIdCheck::requireSame);
        }
    }

    private static void requireSame(Object payload, String id) {
        if (!Objects.equals(id, Fingerprint.idOf(payload))) {
            throw new IllegalStateException(
                    "[holdfast " + CODE + "] the operation has generated an id in its payload, "
                            + payload.getClass().getSimpleName()
                            + ". Confirm, Cancel and Compensate get the payload without it."
                            + " Assign the id in the caller. If they find the row by another key, set "
                            + DeclarationChecks.SETTING + "=" + CODE);
        }
    }
}
