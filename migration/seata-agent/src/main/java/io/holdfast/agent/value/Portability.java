package io.holdfast.agent.value;

import io.holdfast.agent.setting.Waiver;
import java.util.Calendar;
import java.util.Collections;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the values whose JSON copy has equal fields here, but can still behave differently. */
public final class Portability {

    private Portability() {
    }

    public static boolean holds(Object value, Function<Object, String> toJson) {
        return Equivalence.isPlainData(value) && !dependsOnTimeZone(value)
                && (!Equivalence.beans(value).findAny().isPresent()
                        || !sharesIdentity(value) && !Initializers.affect(value, toJson.apply(value)));
    }

    /** Whether plain data has two references to one object without {@code equals}, whose copies would not be equal. */
    public static boolean sharesIdentity(Object value) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        return Equivalence.beans(value)
                .anyMatch(bean -> !seen.add(bean) && bean.hashCode() == System.identityHashCode(bean));
    }

    /** JSON stores these types as instants, which JDBC binds in the time zone of the process that reads them. */
    public static boolean dependsOnTimeZone(@Nullable Object value) {
        return value != null && !Waiver.LEGACY_DATES.isSet() && Equivalence.isPlainData(value)
                && Equivalence.contents(value).anyMatch(part -> part instanceof Date || part instanceof Calendar);
    }
}
