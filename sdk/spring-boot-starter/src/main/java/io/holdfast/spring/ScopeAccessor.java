package io.holdfast.spring;

import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.spring.internal.propagation.ReactorScope;
import io.micrometer.context.ThreadLocalAccessor;
import org.jspecify.annotations.Nullable;

/**
 * Registers the current transaction with Micrometer context propagation, for Reactor and decorated tasks.
 *
 * @deprecated Registered automatically through the service loader. Applications do not need to refer to it.
 */
@Deprecated
public final class ScopeAccessor implements ThreadLocalAccessor<Object> {

    @Override
    public Object key() {
        return ReactorScope.KEY;
    }

    @Override
    public @Nullable Object getValue() {
        return CurrentScope.forReactor();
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
