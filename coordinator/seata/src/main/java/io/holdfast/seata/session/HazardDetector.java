package io.holdfast.seata.session;

import io.holdfast.core.ResourceClient;
import io.holdfast.seata.codec.ResourceIds;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Finds the {@link Hazard}s of one connection. Owned by its event loop, and bounded by its limit of resources. */
final class HazardDetector {

    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private record Reported(Hazard.Kind kind, String resourceId) {}

    private final Consumer<Hazard> listener;
    private final Set<String> registered = new HashSet<>();
    private final Map<Reported, Hazard> found = new HashMap<>();
    private long repeatedNanos = System.nanoTime();

    HazardDetector(Consumer<Hazard> listener) {
        this.listener = listener;
    }

    /** A Java client registers each new data source or action on its own. After a reconnect, it may repeat the list of all its resources. */
    void resourcesRegistered(Client client, List<String> ids) {
        for (String id : ids) {
            if (id.equals(client.stateMachineResourceId())) {
                report(Hazard.Kind.STATE_MACHINE_ENGINE, client, id);
            } else if (client.isJava() && !registered.add(ResourceIds.withoutCredentials(id)) && ids.size() == 1) {
                report(ResourceIds.isDatabase(id) ? Hazard.Kind.DUPLICATE_DATA_SOURCE : Hazard.Kind.SHARED_ACTION_NAME,
                        client, id);
            }
        }
    }

    /** An operator may have settled their incidents. */
    void repeatIfDue() {
        if (!found.isEmpty() && System.nanoTime() - repeatedNanos >= REPEAT_NANOS) {
            repeatedNanos = System.nanoTime();
            found.values().forEach(listener);
        }
    }

    private void report(Hazard.Kind kind, Client client, String resourceId) {
        Hazard hazard = new Hazard(kind, new ResourceClient(client.application(), "", client.host(), client.port()),
                ResourceIds.withoutCredentials(resourceId));
        if (found.putIfAbsent(new Reported(kind, hazard.resourceId()), hazard) == null) {
            listener.accept(hazard);
        }
    }
}
