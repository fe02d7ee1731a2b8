package io.holdfast.agent.table;

import io.holdfast.agent.hook.Completion;

/** Passes a value from an intercepted method to the hooks that run inside it. */
final class Scope {

    private Scope() {
    }

    static <T> Completion enter(ThreadLocal<T> variable, T value) {
        T outer = variable.get();
        variable.set(value);
        return outer == null ? variable::remove : () -> variable.set(outer);
    }
}
