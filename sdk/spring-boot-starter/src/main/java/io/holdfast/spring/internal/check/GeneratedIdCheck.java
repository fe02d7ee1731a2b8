package io.holdfast.spring.internal.check;

import io.holdfast.client.internal.caller.Fingerprint;
import io.holdfast.client.internal.participant.ParticipantAdvice.Gate;
import io.holdfast.client.internal.payload.ArgumentChanges;
import io.holdfast.client.internal.payload.PayloadStructure;
import io.holdfast.spring.internal.analysis.HeldObjects;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.jdbc.OperationWatch;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.FenceStyle;
import io.holdfast.spring.internal.settings.Library;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.BeanFactory;

/** Check P14 at run time: a Try or action generates the id of an entity in its payload. Phase 2 would get it without that id. */
public final class GeneratedIdCheck {

    public static final String CODE = "P14";
    private static final OperationWatch<List<Key>> OF_OPERATION = new OperationWatch<>(List::of,
            keys -> keys.forEach(GeneratedIdCheck::requireSame));

    /** The id of an object in the payload, or another property that a statement generates. */
    private record Key(Object owner, Supplier<@Nullable Object> value, @Nullable Object original) {

        Key(Object owner, Supplier<@Nullable Object> value) {
            this(owner, value, value.get());
        }
    }

    private GeneratedIdCheck() {
    }

    public static boolean appliesTo(ParticipantDefinition definition, Method operation) {
        return definition.style() != FenceStyle.STEPS && !definition.fenceKind().equals("xa")
                && !ParticipantDefinition.isPhaseTwo(operation)
                && (takesBean(operation)
                        || Stream.of(operation.getParameterTypes()).anyMatch(type -> mayHoldEntities(definition, type)))
                && CheckSwitches.isOn(definition.beans(), CODE);
    }

    /**
     * What is refused besides a generated id. Existing programs may sort a single argument, or modify a bean if they have disabled D01. Under
     * XA, no later operation gets the payload.
     */
    public static ArgumentChanges argumentChanges(ParticipantDefinition definition, Method operation) {
        if (!CheckSwitches.isOn(definition.beans(), CODE)) {
            return ArgumentChanges.ALLOWED;
        }
        if (operation.getParameterCount() > 1) {
            return ArgumentChanges.REFUSED;
        }
        if (takesBean(operation)) {
            return CheckSwitches.isOn(definition.beans(), "D01") ? ArgumentChanges.REFUSED : ArgumentChanges.ALLOWED;
        }
        return !definition.fenceKind().equals("xa")
                && Stream.of(operation.getGenericParameterTypes()).anyMatch(PayloadStructure::containsCollection)
                        ? ArgumentChanges.ONLY_ORDER
                        : ArgumentChanges.ALLOWED;
    }

    /** Existing programs pass a JavaBean only if they have disabled D01. */
    public static boolean checksHiddenValues(BeanFactory beans) {
        return CheckSwitches.isOn(beans, CODE) && CheckSwitches.isOn(beans, "D01");
    }

    private static boolean takesBean(Method operation) {
        return Stream.of(operation.getGenericParameterTypes()).anyMatch(PayloadStructure::containsBean);
    }

    /** Without check D01, the declared type does not tell what a payload contains. */
    private static boolean mayHoldEntities(ParticipantDefinition definition, Class<?> payload) {
        return !payload.isPrimitive() && payload != String.class && !CheckSwitches.isOn(definition.beans(), "D01")
                || isMutable(payload) || Library.MYBATIS.isPresent() && mayHoldMap(payload, new HashSet<>());
    }

    /** MyBatis also generates the entries of a map. */
    private static boolean mayHoldMap(Class<?> type, Set<Class<?>> visited) {
        return Map.class.isAssignableFrom(type) || Collection.class.isAssignableFrom(type)
                || type.isRecord() && visited.add(type) && Stream.of(type.getRecordComponents())
                        .anyMatch(component -> mayHoldMap(component.getType(), visited));
    }

    /** An entity of MyBatis needs no annotation. */
    private static boolean isMutable(Class<?> type) {
        return !type.isPrimitive() && !type.isArray() && !type.isRecord() && !type.isEnum()
                && !ReachableCode.isLibrary(type);
    }

    public static Gate within(Gate fence, @Nullable Object payload) {
        if (payload == null) {
            return fence;
        }
        List<Key> keys = new ArrayList<>();
        HeldObjects.inPayload(payload).stream().filter(part -> isMutable(part.getClass()) || part instanceof Map)
                .forEach(part -> keys.add(new Key(part, () -> part instanceof Map ? null : Fingerprint.idOf(part))));
        return OF_OPERATION.within(fence, () -> keys);
    }

    public static boolean isWatching() {
        List<Key> keys = OF_OPERATION.current();
        return keys != null && !keys.isEmpty();
    }

    /** A statement is about to generate a property of the objects in its parameter. */
    public static void generating(Object parameter, String property) {
        List<Key> keys = Objects.requireNonNull(OF_OPERATION.current());
        Set<Object> written = HeldObjects.inPayload(parameter);
        for (Object owner : keys.stream().map(Key::owner).filter(written::contains).toList()) {
            DirectFieldAccessor fields = new DirectFieldAccessor(owner);
            if (!written.remove(owner)) {
                continue;
            }
            if (owner instanceof Map<?, ?> map) {
                keys.add(new Key(owner, () -> map.entrySet().stream().filter(entry -> property.equals(entry.getKey()))
                        .map(entry -> String.valueOf(entry.getValue())).toList()));
            } else if (fields.isReadableProperty(property)) {
                keys.add(new Key(owner, () -> fields.getPropertyValue(property)));
            }
        }
    }

    /** Called before a commit, so that an operation whose fence opens no transaction is refused before that write. */
    public static void beforeCommit() {
        List<Key> keys = OF_OPERATION.current();
        if (keys != null) {
            keys.forEach(GeneratedIdCheck::requireSame);
        }
    }

    private static void requireSame(Key key) {
        if (!Objects.equals(key.original(), key.value().get())) {
            throw new IllegalStateException(
                    "[holdfast " + CODE + "] the operation has generated an id in its payload, "
                            + key.owner().getClass().getSimpleName() + ". Confirm, Cancel and Compensate receive the"
                            + " payload without that id. Assign the id in the caller. If they look up the row by"
                            + " another key, set " + CheckSwitches.SETTING + "=" + CODE);
        }
    }
}
