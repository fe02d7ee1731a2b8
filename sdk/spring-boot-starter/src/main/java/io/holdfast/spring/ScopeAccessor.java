package io.holdfast.spring;

import io.holdfast.client.internal.propagation.CurrentScope;
import io.micrometer.context.ThreadLocalAccessor;
import org.jspecify.annotations.Nullable;

/** Carries the transaction of a thread where Micrometer carries values: with Reactor, and with decorated tasks. */
public final class ScopeAccessor implements ThreadLocalAccessor<Object> {

    static final String KEY = "holdfast.transaction";

    @Override
    public Object key() {
        return KEY;
    }

    @Override
    public @Nullable Object getValue() {
        return CurrentScope.get();
    }

    @Override
    public void setValue(Object scope) {
        CurrentScope.set(scope);
    }

    @Override
    public void setValue() {
        CurrentScope.set(null);
    }
}
