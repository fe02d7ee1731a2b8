package io.holdfast.spring.internal.participant;

import io.holdfast.client.internal.caller.Fingerprint;
import io.holdfast.client.internal.caller.Refusals;
import io.holdfast.client.internal.payload.PayloadComparison;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.check.GeneratedIdCheck;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Refuses a payload whose collections would not find the same objects in a copy. For one thread. */
final class CopiedIdentities {
    private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Object> enclosing = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Class<?>> ofElements = new HashSet<>();
    private final Set<Class<?>> ofOthers = new HashSet<>();
    private final Set<Class<?>> repeated = new HashSet<>();

    /** @throws IllegalArgumentException if the element of a collection would arrive as two objects */
    CopiedIdentities(List<?> values) {
        values.forEach(value -> visit(value, false));
        refuseElementsAmong(repeated, "occurs twice in a payload");
        repeated.stream().filter(type -> ofElements.contains(type) && ofOthers.contains(type)).findAny()
                .ifPresent(type -> {
                    throw refusal("a " + type.getSimpleName()
                            + " is passed both in a collection and beside it, and would arrive as two objects. Pass its id or a copy");
                });
    }

    /** A Try that returns a whole argument only passes it on to its Confirm. */
    void requireNoneIn(Object result) {
        CopiedIdentities returned = new CopiedIdentities(List.of(result));
        if (!ofOthers.contains(result.getClass())) {
            returned.ofOthers.addAll(returned.ofElements);
            refuseElementsAmong(returned.ofOthers, "is passed to a Try and returned by it");
        }
    }

    private void visit(@Nullable Object part, boolean isElement) {
        if (part == null || part instanceof Enum || !enclosing.add(part)) {
            return;
        }
        if ((part instanceof SortedMap<?, ?> map ? map.keySet() : part) instanceof SortedSet<?> sorted
                && !findsByEquals(sorted)) {
            throw refusal(
                    "the copy of a sorted set or map may not find the same keys. Pass a List, LinkedHashSet or LinkedHashMap");
        }

        Class<?> type = part.getClass();
        boolean isOfApplication = !type.isArray() && ReachableCode.isApplication(type)
                && !PayloadComparison.fields(type).isEmpty();
        if (isOfApplication) {
            (isElement ? ofElements : ofOthers).add(type);
        }

        if (visited.add(part)) {
            CallerPayloads.contentOf(part).forEach(element -> visit(element, true));
            if (isOfApplication) {
                Fingerprint.fields(part, PayloadComparison.fields(type)::contains)
                        .forEach(value -> visit(value, false));
            }
        } else {
            repeated.add(type);
        }
        enclosing.remove(part);
    }

    private void refuseElementsAmong(Set<Class<?>> types, String reason) {
        types.stream().filter(type -> ofElements.contains(type) && !Fingerprint.hasEquals(type)).findAny()
                .ifPresent(type -> {
                    throw refusal("a " + type.getSimpleName() + " " + reason
                            + ", and its copies would not be equal. Implement equals, or pass ids");
                });
    }

    private static boolean findsByEquals(SortedSet<?> keys) {
        Comparator<?> order = keys.comparator();
        return (order == null || order.equals(Comparator.naturalOrder()) || order.equals(Comparator.reverseOrder()))
                && keys.stream().allMatch(key -> key instanceof Enum
                        || !(key instanceof BigDecimal) && key.getClass().getName().startsWith("java."));
    }

    private static IllegalArgumentException refusal(String problem) {
        return Refusals.lasting(new IllegalArgumentException("[holdfast " + GeneratedIdCheck.CODE + "] " + problem));
    }
}
