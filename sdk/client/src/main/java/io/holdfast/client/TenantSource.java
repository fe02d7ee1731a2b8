package io.holdfast.client;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Integrates transactions with the tenant context of an application. Declare it as a Spring bean. Implementations must be thread-safe.
 *
 * <pre>{@code
 * record ThreadTenants(ThreadLocal<String> current) implements TenantSource {
 *     public String tenant() {
 *         return current.get();
 *     }
 *
 *     public <T> T callAs(String tenant, Callable<T> work) throws Exception {
 *         String previous = current.get();
 *         current.set(tenant);
 *         try {
 *             return work.call();
 *         } finally {
 *             current.set(previous);
 *         }
 *     }
 * }
 * }</pre>
 */
public interface TenantSource {

    /** Returns the tenant of the calling thread, or null if there is none. New transactions belong to this tenant. */
    @Nullable
    String tenant();

    /**
     * Runs work with a tenant as the current one, and restores the previous one afterwards. Holdfast calls it around Confirm, Cancel and
     * every other call from the coordinator. Implement it if the application keeps its tenant in a thread-local.
     */
    default <T extends @Nullable Object> T callAs(String tenant, Callable<T> work) throws Exception {
        return work.call();
    }

    /**
     * Returns all tenants, so that Holdfast can clean each fence table through {@link #callAs}. Not needed if a routing data source lists
     * its targets.
     */
    default Collection<String> tenants() {
        return List.of();
    }
}
