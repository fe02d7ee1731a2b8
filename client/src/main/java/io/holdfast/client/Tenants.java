package io.holdfast.client;

import io.holdfast.api.Operation;
import io.holdfast.client.link.BranchRequest;
import io.holdfast.fence.CleanThread;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Makes the tenant of a transaction current for the application's own code. Thread-safe. */
final class Tenants {

    private volatile @Nullable TenantSource source;
    /** Whether the source implements {@link TenantSource#callAs}. */
    private volatile boolean restores;
    /** What the source reports on a thread on which nobody has set a tenant. */
    private volatile @Nullable String fallback;

    void use(TenantSource application) {
        try {
            restores = application.getClass().getMethod("callAs", String.class, Callable.class)
                    .getDeclaringClass() != TenantSource.class;
            source = application;
            fallback = CleanThread.call(this::ofApplication);
        } catch (NoSuchMethodException | SQLException e) {
            throw new IllegalStateException("the TenantSource cannot be inspected", e);
        }
    }

    /** The id of a new branch, with the tenant of this thread if the application has switched away from that of the transaction. */
    String branchId(String id, @Nullable String ofTransaction) {
        String tenant = switched();
        return tenant == null || tenant.equals(ofTransaction) ? id : BranchTenant.addTo(id, tenant);
    }

    /** @throws IllegalArgumentException if the gid of a transaction without a tenant looks as if it had one */
    void requireNoPrefix(String gid) {
        String prefix = BranchTenant.ofGid(gid);
        if (restores && prefix != null && !prefix.equals(ofCaller())) {
            throw new IllegalArgumentException("gid " + gid + " would run as the tenant \"" + prefix + "\", but this"
                    + " thread has no tenant. Use another separator than the colon, or make that tenant current");
        }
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

    /** The tenant of a branch that this thread calls; null for none. */
    @Nullable
    String ofCall() {
        String tenant = switched();
        return tenant == null ? ofCaller() : tenant;
    }

    /** The tenant that the application has set on this thread, if it can be restored. */
    private @Nullable String switched() {
        String tenant = restores ? ofApplication() : null;
        return tenant == null || tenant.equals(fallback) ? null : tenant;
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

    /** Runs work as a call from the coordinator to a branch of a tenant would run: without the thread-locals of this thread. */
    <T extends @Nullable Object> T asCoordinator(@Nullable String tenant, Callable<T> work) throws SQLException {
        BranchScope scope = new BranchScope(new BranchRequest((tenant == null ? "" : tenant + ":") + "probe", "probe",
                Operation.CANCEL, "", new byte[0], Duration.ofSeconds(1)));
        return CleanThread.call(() -> Scope.call(scope, () -> callAs(tenant, work)));
    }

    /** @param tenant null for none */
    <T extends @Nullable Object> T callAs(@Nullable String tenant, Callable<T> work) throws Exception {
        TenantSource application = source;
        return application == null || tenant == null || isCurrent(tenant)
                ? work.call()
                : application.callAs(tenant, work);
    }
}
