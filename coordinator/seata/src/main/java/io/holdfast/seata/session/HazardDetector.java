package io.holdfast.seata.session;

import io.holdfast.core.ResourceClient;
import io.holdfast.seata.codec.BranchType;
import io.holdfast.seata.codec.MessageType;
import io.holdfast.seata.codec.Request;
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
    /** A client that is alive this long after a Cancel has had the time to report its context. */
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** Stands for all AT data sources of an application. */
    private static final String AT = "at";
    private static final String LOOP_MARKER = "-loop-";

    private record Reported(Hazard.Kind kind, String resourceId) {}

    private final Consumer<Hazard> listener;
    private final Set<String> registered = new HashSet<>();
    private final Map<Reported, Hazard> found = new HashMap<>();
    private final Map<String, Long> cancelledNanos = new HashMap<>();
    private long inputNanos = System.nanoTime();
    private long repeatedNanos = System.nanoTime();

    HazardDetector(Consumer<Hazard> listener) {
        this.listener = listener;
    }

    /** A Java client registers each new data source or action on its own. After a reconnect, it may repeat the list of all its resources. */
    void resourcesRegistered(Client client, List<String> ids) {
        for (String id : ids) {
            if (id.equals(client.stateMachineResourceId())) {
                if (!client.hasAgent()) {
                    report(Hazard.Kind.STATE_MACHINE_ENGINE, client, id);
                }
            } else if (client.isJava() && !registered.add(ResourceIds.withoutCredentials(id)) && ids.size() == 1) {
                report(ResourceIds.isDatabase(id) ? Hazard.Kind.DUPLICATE_DATA_SOURCE : Hazard.Kind.SHARED_ACTION_NAME,
                        client, id);
            }
        }
    }

    void requested(Client client, Request.OfResource request) {
        if (request.type() == MessageType.LOCK_QUERY) {
            report(Hazard.Kind.LOCKING_READ, client, AT);
        } else if (request.branchType() == BranchType.SAGA && request.resourceId().contains(LOOP_MARKER)) {
            // The engine would ignore a refusal too.
            report(Hazard.Kind.LOOP_STATE, client, client.stateMachineResourceId());
        }
    }

    void actionCancelled(String resourceId) {
        cancelledNanos.put(resourceId, inputNanos);
    }

    /** A Cancel can run between the local commit of its action and the report of its context. */
    void closed(Client client) {
        cancelledNanos.forEach((resourceId, nanos) -> {
            if (inputNanos - nanos < REPORT_NANOS) {
                report(Hazard.Kind.CLOSED_AFTER_CANCEL, client, resourceId);
            }
        });
    }

    /** Repeats the hazards at times, because an operator may have settled their incidents. */
    void inputReceived() {
        inputNanos = System.nanoTime();
        if (!found.isEmpty() && inputNanos - repeatedNanos >= REPEAT_NANOS) {
            repeatedNanos = inputNanos;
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
