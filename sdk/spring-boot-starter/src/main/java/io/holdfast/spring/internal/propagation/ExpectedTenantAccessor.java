package io.holdfast.spring.internal.propagation;

import io.holdfast.client.internal.propagation.ExpectedTenant;
import io.micrometer.context.ThreadLocalAccessor;
import org.jspecify.annotations.Nullable;
/** Carries the {@link ExpectedTenant} through Reactor. Public for the service loader. */
public final class ExpectedTenantAccessor implements ThreadLocalAccessor<ExpectedTenant> {

    @Override
    public Object key() {
        return "holdfast.expected-tenant";
    }

    @Override
    public @Nullable ExpectedTenant getValue() {
        return ExpectedTenant.capture();
    }

    @Override
    public void setValue(ExpectedTenant expected) {
        ExpectedTenant.set(expected);
    }

    @Override
    public void setValue() {
        ExpectedTenant.set(null);
    }
}
