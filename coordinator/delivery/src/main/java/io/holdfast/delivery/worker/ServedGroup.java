package io.holdfast.delivery.worker;

import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The group that a worker serves: that of the first node that it has reached. It changes only when the worker has no stream to any node of
 * that group, because an address may be wrong, or the group may have been founded again. Thread-safe.
 */
final class ServedGroup {

    private final Map<URI, String> groups = new HashMap<>();

    /**
     * @param group the group of the node; empty if it is a single server or does not know yet
     * @return why the worker must not serve the node; null if it may
     */
    synchronized @Nullable String enter(URI node, String group) {
        if (group.isEmpty()) {
            return null;
        }
        for (Map.Entry<URI, String> other : groups.entrySet()) {
            if (!other.getKey().equals(node) && !other.getValue().equals(group)) {
                return "the node belongs to cluster " + group + ", but this worker serves cluster " + other.getValue()
                        + " at " + other.getKey() + ": correct the worker's server addresses";
            }
        }
        groups.put(node, group);
        return null;
    }

    /** The stream to that node has ended. */
    synchronized void leave(URI node) {
        groups.remove(node);
    }
}
