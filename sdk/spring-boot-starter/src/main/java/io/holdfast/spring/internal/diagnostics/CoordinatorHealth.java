package io.holdfast.spring.internal.diagnostics;

import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.link.NodeStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Whether transactions can begin.
 *
 * @param nodes each node of the coordinator with its problem, or {@code UP}; empty if the coordinator runs in this application
 */
public record CoordinatorHealth(boolean isUp, Map<String, String> nodes) {

    public static CoordinatorHealth of(ClientRuntime client) {
        List<NodeStatus> found = client.link().nodes();
        Map<String, String> nodes = new LinkedHashMap<>();
        found.forEach(node -> nodes.put(node.address(), node.takesRequests() ? "UP" : node.problem()));
        return new CoordinatorHealth(found.isEmpty() || found.stream().anyMatch(NodeStatus::takesRequests), nodes);
    }
}
