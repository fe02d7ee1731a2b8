package io.holdfast.admin.health;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Advice for a healthy installation. It belongs to no risk, so it affects neither a status nor an exit code. */
final class Recommendations {

    private Recommendations() {
    }

    /** @param cluster the response of {@code GET /api/v1/nodes} */
    static List<Finding> of(JsonNode cluster) {
        SortedSet<String> applications = cluster.path("nodes").valueStream()
                .flatMap(node -> node.path("applicationsWithoutAgent").valueStream()).map(JsonNode::asText)
                .collect(Collectors.toCollection(TreeSet::new));
        return applications.isEmpty()
                ? List.of()
                : List.of(new Finding("seata-agent",
                        "These Java applications are connected without Holdfast's agent: "
                                + String.join(", ", applications) + ".",
                        "The agent repairs defects of Seata's client that can lose writes. Add"
                                + " -javaagent:holdfast-seata-agent.jar to each; see docs/migration/from-seata.md.",
                        null));
    }
}
