package io.holdfast.agent.value;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Function;

/** Finds the values whose JSON copy has equal fields here, but can still behave differently. */
public final class Portability {

    private Portability() {
    }

    public static boolean holds(Object value, Function<Object, String> toJson) {
        return Equivalence.isPlainData(value) && (!Equivalence.beans(value).findAny().isPresent()
                || !sharesIdentity(value) && !Initializers.affect(value, toJson.apply(value)));
    }

    /** Whether plain data has two references to one object without {@code equals}, whose copies would not be equal. */
    public static boolean sharesIdentity(Object value) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        return Equivalence.beans(value)
                .anyMatch(bean -> !seen.add(bean) && bean.hashCode() == System.identityHashCode(bean));
    }
}
