package io.holdfast.client;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Connects transactions with the tenants of an application. Thread-safe. */
public interface TenantSource {

    /** The tenant of the calling thread, and so of a new transaction; null for none. */
    @Nullable
    String tenant();

    /**
     * Runs work with a tenant as the current one, and restores the previous one afterwards. Holdfast calls it around Confirm, Cancel and
     * every other call from the coordinator. Implement it if the application keeps its tenant in a thread-local.
     */
    default <T extends @Nullable Object> T callAs(String tenant, Callable<T> work) throws Exception {
        return work.call();
    }

    /** All tenants, so that the fence table of each is cleaned through {@link #callAs}. A routing data source lists its targets itself. */
    default Collection<String> tenants() {
        return List.of();
    }
}
