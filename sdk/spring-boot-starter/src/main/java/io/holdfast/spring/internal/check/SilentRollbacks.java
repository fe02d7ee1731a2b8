package io.holdfast.spring.internal.check;

import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.spring.internal.jdbc.OperationWatch;
import io.holdfast.spring.internal.settings.CheckSwitches;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Check P16 at run time: an operation whose fence opens no transaction returns normally, although a method that it has called has rolled back
 * with {@code setRollbackOnly()}. Spring throws nothing then.
 */
public final class SilentRollbacks {

    public static final String CODE = "P16";

    /** The names of those transactions, until one with the same name commits. */
    public static final OperationWatch<Set<String>> OF_OPERATION = new OperationWatch<>(LinkedHashSet::new,
            SilentRollbacks::requireNone);

    private SilentRollbacks() {
    }

    private static void requireNone(Set<String> rolledBack) {
        if (!rolledBack.isEmpty()) {
            throw new IllegalStateException("[holdfast " + CODE + "] the operation continued, but one of its"
                    + " transactions was marked rollback-only " + rolledBack + ". Throw an exception instead. If the"
                    + " operation handles that rollback, set " + CheckSwitches.SETTING + "=" + CODE);
        }
    }

    public static void rolledBack(String transaction) {
        Set<String> rolledBack = OF_OPERATION.current();
        // An independent block has no operation.
        if (rolledBack != null && ClientRuntime.operation() != null) {
            rolledBack.add(transaction);
        }
    }

    public static void committed(String transaction) {
        Set<String> rolledBack = OF_OPERATION.current();
        if (rolledBack != null) {
            rolledBack.remove(transaction);
        }
    }
}
