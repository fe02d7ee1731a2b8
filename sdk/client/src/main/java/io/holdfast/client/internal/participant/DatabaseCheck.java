package io.holdfast.client.internal.participant;

import io.holdfast.fence.Fence;
import java.sql.Connection;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a database of a fence before it is used. The database may have been down at start-up, or may be one target of a router. For
 * Holdfast's own modules. Thread-safe.
 */
public interface DatabaseCheck {

    /** The route of the only or default database. */
    String DEFAULT_ROUTE = "";

    /**
     * Called for every use of a route, on a thread that has selected it.
     *
     * @param transaction the connection of a transaction that is open on that database; null for none
     * @throws RuntimeException if the database is not set up for the fence
     */
    void verify(Fence fence, String route, @Nullable Connection transaction);
}
