package io.holdfast.spring;

import io.holdfast.client.Client;
import io.holdfast.client.ParticipantAdvice.Gate;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Check P16 at run time: an operation whose fence opens no transaction returns normally, although a method that it has called has rolled back
 * with {@code setRollbackOnly()}. Spring throws nothing then.
 */
final class SilentRollbacks {

    static final String CODE = "P16";

    /** The names of those transactions, until one with the same name commits. */
    private static final ThreadLocal<@Nullable Set<String>> OF_OPERATION = new ThreadLocal<>();

    private SilentRollbacks() {
    }

    @SuppressWarnings("NullAway") // it does not infer the type of the inner lambda
    static Gate within(Gate fence) {
        return remainder -> fence.pass(() -> around(remainder));
    }

    private static @Nullable Object around(Callable<@Nullable Object> operation) throws Exception {
        Set<String> outer = OF_OPERATION.get();
        Set<String> rolledBack = new LinkedHashSet<>();
        OF_OPERATION.set(rolledBack);
        try {
            Object result = operation.call();
            if (!rolledBack.isEmpty()) {
                throw new IllegalStateException("[holdfast " + CODE + "] the operation returned normally, but a"
                        + " transaction of it was marked rollback-only " + rolledBack
                        + ". Throw an exception instead. If"
                        + " the operation handles that rollback, set " + DeclarationChecks.SETTING + "=" + CODE);
            }
            return result;
        } finally {
            OF_OPERATION.set(outer);
        }
    }

    static void rolledBack(String transaction) {
        Set<String> rolledBack = OF_OPERATION.get();
        // An independent block has no operation.
        if (rolledBack != null && Client.operation() != null) {
            rolledBack.add(transaction);
        }
    }

    static void committed(String transaction) {
        Set<String> rolledBack = OF_OPERATION.get();
        if (rolledBack != null) {
            rolledBack.remove(transaction);
        }
    }
}
