package io.holdfast.client;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The local variables of Kotlin that an undo has captured. It sees their last values, which is right for the result of a later step, and wrong
 * for a loop counter or an amount that its own step has used.
 */
final class UndoVariables {

    private static final int MAX_LAMBDAS = 12;

    private final Map<Object, List<@Nullable Object>> atStep = new IdentityHashMap<>();

    UndoVariables(Object undo, Object work) {
        List<Object> ofUndo = variables(undo, 0, new ArrayList<>());
        List<Object> ofWork = ofUndo.isEmpty() ? List.of() : variables(work, 0, new ArrayList<>());
        for (Object variable : ofUndo) {
            List<@Nullable Object> value = Fingerprint.fields(variable);
            if (ofWork.contains(variable) || value.get(0) instanceof Number number && number.doubleValue() != 0) {
                atStep.put(variable, value);
            }
        }
    }

    private static List<Object> variables(@Nullable Object value, int depth, List<Object> found) {
        if (value != null && value.getClass().getName().startsWith("kotlin.jvm.internal.Ref$")) {
            found.add(value);
        } else if (value != null && depth < MAX_LAMBDAS
                && (value.getClass().isHidden() || value.getClass().isAnonymousClass())) {
            Fingerprint.fields(value).forEach(captured -> variables(captured, depth + 1, found));
        }
        return found;
    }

    void requireUnchanged(String step) {
        if (atStep.entrySet().stream().anyMatch(one -> !one.getValue().equals(Fingerprint.fields(one.getKey())))) {
            throw new IllegalStateException("the undo of step \"" + step + "\" reads a var that has changed since the"
                    + " step, and would revert another value. Copy it into a val before the step");
        }
    }
}
