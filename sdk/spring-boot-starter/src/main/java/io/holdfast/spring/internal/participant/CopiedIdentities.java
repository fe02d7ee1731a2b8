package io.holdfast.spring.internal.participant;

import io.holdfast.client.internal.caller.Fingerprint;
import io.holdfast.client.internal.caller.Refusals;
import io.holdfast.client.internal.payload.PayloadComparison;
import io.holdfast.client.internal.payload.PayloadParts;
import io.holdfast.spring.internal.analysis.ArgumentUses;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.check.GeneratedIdCheck;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Refuses a payload whose objects would compare differently in a copy. For one thread. */
final class CopiedIdentities {
    private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Object> enclosing = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Class<?>> ofElements = new HashSet<>();
    private final Set<Class<?>> ofOthers = new HashSet<>();
    private final Set<Class<?>> repeated = new HashSet<>();
    private final Supplier<ArgumentUses> confirm;

    private CopiedIdentities(Supplier<ArgumentUses> confirm) {
        this.confirm = confirm;
    }

    /** @throws IllegalArgumentException if an object would lose an identity that matters */
    static void requirePreserved(List<?> values, Supplier<ArgumentUses> confirm) {
        CopiedIdentities identities = new CopiedIdentities(confirm);
        values.forEach(value -> identities.visit(value, "an argument or result", false));
        identities.repeated.forEach(identities::requireRepeatable);
    }

    private void visit(@Nullable Object part, String name, boolean isElement) {
        if (part == null || part instanceof Enum || !enclosing.add(part)) {
            return;
        }
        if ((part instanceof Map<?, ?> map ? map.keySet() : part) instanceof Collection<?> keys
                && !findsByEquals(keys)) {
            throw refusal(
                    name + " has a sorted set or map, whose copy may not find the same keys. Pass a List, LinkedHashSet or LinkedHashMap");
        }

        Class<?> type = part.getClass();
        boolean isOfApplication = !type.isArray() && ReachableCode.isApplication(type)
                && !PayloadComparison.fields(type).isEmpty();
        if (isOfApplication) {
            (isElement ? ofElements : ofOthers).add(type);
            requireNoConstant(part);
        }

        if (visited.add(part)) {
            PayloadParts.contentOf(part).forEach(element -> visit(element, name, true));
            if (isOfApplication) {
                PayloadParts.fieldsOf(part).forEach((field, value) -> visit(value, PayloadParts.nameOf(field), false));
            }
        } else if (confirm.get().mayModify(part)) {
            throw refusal("a " + type.getSimpleName()
                    + " occurs twice in a payload, and Confirm may modify one of its two copies. Pass ids");
        } else if (isOfApplication) {
            repeated.add(type);
        }
        enclosing.remove(part);
    }

    private void requireRepeatable(Class<?> element) {
        if (!Fingerprint.hasEquals(element)) {
            throw refusal("a " + element.getSimpleName()
                    + " occurs twice in a payload, and its copies would not be equal. Implement equals, or pass ids");
        }
        if (ofElements.contains(element) && ofOthers.contains(element)) {
            throw refusal("a " + element.getSimpleName()
                    + " is passed both in a collection and beside it, and would arrive as two objects. Pass its id or a copy");
        }
    }

    @SuppressWarnings("ReferenceEquality") // this very instance
    private void requireNoConstant(Object part) {
        if (Fingerprint.hasEquals(part.getClass())) {
            return;
        }
        List<Field> constants = new ArrayList<>(confirm.get().constants());
        ReflectionUtils.doWithFields(part.getClass(), constants::add, field -> Modifier.isStatic(field.getModifiers()));
        for (Field constant : constants) {
            if (constant.getType().isInstance(part) && constant.trySetAccessible()
                    && ReflectionUtils.getField(constant, null) == part) {
                throw refusal("the copy of " + PayloadParts.nameOf(constant)
                        + " would not equal that constant. Implement equals, or use an enum");
            }
        }
    }

    /** A spliterator also shows the order behind an unmodifiable or synchronized wrapper. */
    private static boolean findsByEquals(Collection<?> keys) {
        Spliterator<?> elements = keys.spliterator();
        if (!(keys instanceof SortedSet) && !elements.hasCharacteristics(Spliterator.SORTED)) {
            return true;
        }
        Comparator<?> order = keys instanceof SortedSet<?> sorted ? sorted.comparator() : elements.getComparator();
        return (order == null || order.equals(Comparator.naturalOrder()) || order.equals(Comparator.reverseOrder()))
                && keys.stream().allMatch(key -> key instanceof Enum
                        || !(key instanceof BigDecimal) && key.getClass().getName().startsWith("java."));
    }

    private static IllegalArgumentException refusal(String problem) {
        return Refusals.lasting(new IllegalArgumentException("[holdfast " + GeneratedIdCheck.CODE + "] " + problem));
    }
}
