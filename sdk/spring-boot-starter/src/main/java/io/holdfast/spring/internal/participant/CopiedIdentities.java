package io.holdfast.spring.internal.participant;

import io.holdfast.client.internal.caller.Fingerprint;
import io.holdfast.client.internal.caller.Refusals;
import io.holdfast.client.internal.payload.PayloadComparison;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.check.GeneratedIdCheck;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The objects of a payload that have no {@code equals}. A copy of one is not found in a collection that holds another. For one thread. */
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
                    throw Refusals.lasting(new IllegalArgumentException(
                            "[holdfast " + GeneratedIdCheck.CODE + "] a " + type.getSimpleName() + " " + reason
                                    + ", and its copies would not be equal. Implement equals, or pass ids"));
                });
    }
}
