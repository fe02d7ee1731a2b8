package io.holdfast.seata.session;

import io.holdfast.core.ResourceClient;
import io.holdfast.seata.codec.BranchType;
import io.holdfast.seata.codec.Request;
import io.holdfast.seata.codec.ResourceIds;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Reports each {@link Hazard} of one connection once. Owned by its event loop, and bounded by its limit of resources. */
final class HazardDetector {

    /** The entries of a context that name the methods of its action. */
    private static final List<String> METHOD_KEYS = List.of("\"sys::prepare\":\"", "\"sys::commit\":\"",
            "\"sys::rollback\":\"");

    private record Reported(Hazard.Kind kind, String resourceId) {}

    private final Consumer<Hazard> listener;
    private final Set<String> registered = new HashSet<>();
    private final Map<String, Integer> methodsByAction = new HashMap<>();
    private final Set<Reported> reported = new HashSet<>();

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

    /** A process keeps one pair of methods per action name, whatever a context names. */
    void branchRequested(Client client, Request.OfResource request) {
        if (request.branchType() != BranchType.TCC && request.branchType() != BranchType.SAGA_ANNOTATION) {
            return;
        }
        int methods = hashOfMethods(new String(request.data(), StandardCharsets.ISO_8859_1));
        Integer earlier = methodsByAction.putIfAbsent(ResourceIds.withoutCredentials(request.resourceId()), methods);
        if (earlier != null && earlier != methods) {
            report(Hazard.Kind.SHARED_ACTION_NAME, client, request.resourceId());
        }
    }

    private static int hashOfMethods(String context) {
        StringBuilder entries = new StringBuilder();
        for (String key : METHOD_KEYS) {
            int start = context.indexOf(key);
            int end = start < 0 ? -1 : context.indexOf('"', start + key.length());
            if (end >= 0) {
                entries.append(context, start, end);
            }
        }
        return entries.toString().hashCode();
    }

    private void report(Hazard.Kind kind, Client client, String resourceId) {
        String stored = ResourceIds.withoutCredentials(resourceId);
        if (reported.add(new Reported(kind, stored))) {
            listener.accept(new Hazard(kind, new ResourceClient(client.application(), "", client.host(), client.port()),
                    stored));
        }
    }
}
