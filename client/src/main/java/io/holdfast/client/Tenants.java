package io.holdfast.client;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Makes the tenant of a transaction current for the application's own code. Thread-safe. */
final class Tenants {

    private volatile @Nullable TenantSource source;

    void use(TenantSource application) {
        source = application;
    }

    boolean areConfigured() {
        return source != null;
    }

    /** The tenant that a transaction from this thread belongs to; null for none. */
    @Nullable
    String ofCaller() {
        Scope scope = Scope.current();
        return scope == null ? ofApplication() : scope.tenant();
    }

    boolean isCurrent(String tenant) {
        return tenant.equals(ofApplication());
    }

    private @Nullable String ofApplication() {
        TenantSource application = source;
        try {
            String tenant = application == null ? null : application.tenant();
            return tenant == null || tenant.isEmpty() ? null : tenant;
        } catch (RuntimeException e) {
            // A source that reads the web request has none on the threads of the coordinator's calls.
            return null;
        }
    }

    /** @param tenant null for none */
    <T extends @Nullable Object> T callAs(@Nullable String tenant, Callable<T> work) throws Exception {
        TenantSource application = source;
        return application == null || tenant == null || isCurrent(tenant)
                ? work.call()
                : application.callAs(tenant, work);
    }
}
