package io.holdfast.client;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The local variables that a Kotlin lambda can assign. A step must not: a later run skips it, and would continue with the initial value. */
final class CapturedVariables {

    private static final String VARIABLE = "kotlin.jvm.internal.Ref$";
    /** The lambda, inside those that adapt it. */
    private static final int MAX_DEPTH = 12;

    private CapturedVariables() {
    }

    /** Their present values. */
    static List<@Nullable Object> of(Object lambda) {
        List<@Nullable Object> values = new ArrayList<>();
        add(lambda, 0, values);
        return values;
    }

    private static void add(@Nullable Object value, int depth, List<@Nullable Object> values) {
        if (value != null && value.getClass().getName().startsWith(VARIABLE)) {
            values.addAll(Fingerprint.fields(value));
        } else if (value != null && depth < MAX_DEPTH
                && (value.getClass().isHidden() || value.getClass().isAnonymousClass())) {
            Fingerprint.fields(value).forEach(captured -> add(captured, depth + 1, values));
        }
    }
}
