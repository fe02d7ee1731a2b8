package io.holdfast.spring.internal.diagnostics;

import io.holdfast.client.Holdfast;
import io.holdfast.client.internal.link.NodeStatus;
import io.holdfast.spring.internal.participant.ClientBean;
import io.holdfast.spring.internal.participant.ClientUsage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Whether transactions can begin.
 *
 * @param nodes each node of the coordinator with its problem, or {@code UP}; empty if the coordinator runs in this application, or if
 *              Holdfast is disabled or unused
 */
public record CoordinatorHealth(boolean isUp, Map<String, String> nodes) {

    public static CoordinatorHealth of(ObjectProvider<Holdfast> client, ObjectProvider<ClientUsage> usage) {
        boolean needsCoordinator = usage.stream().anyMatch(ClientUsage::isUsed);
        List<NodeStatus> found = needsCoordinator ? ClientBean.resolve(client).link().nodes() : List.of();
        Map<String, String> nodes = new LinkedHashMap<>();
        found.forEach(node -> nodes.put(node.address(), node.takesRequests() ? "UP" : node.problem()));
        return new CoordinatorHealth(found.isEmpty() || found.stream().anyMatch(NodeStatus::takesRequests), nodes);
    }
}
