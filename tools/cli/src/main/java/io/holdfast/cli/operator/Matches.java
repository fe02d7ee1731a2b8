package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import java.util.ArrayList;
import java.util.List;

/**
 * The matching transactions that an operator sees before giving an order: their states and what they hold.
 *
 * @param count how many match
 * @param shown the first matches as the server shows them; without a state if a transaction is not known any more
 */
record Matches(int count, List<JsonNode> shown) {

    private static final String INDENT = "  ";

    /** Reads the details of the first {@code most} transactions. */
    static Matches read(ServerClient client, List<String> gids, int most) throws ClientException, InterruptedException {
        List<JsonNode> shown = new ArrayList<>();
        for (String gid : gids.subList(0, Math.min(most, gids.size()))) {
            try {
                shown.add(client.get(Cases.path(gid)));
            } catch (ClientException e) {
                if (!e.isNotFound()) {
                    throw e;
                }
                shown.add(Json.object().put("gid", gid));
            }
        }
        return new Matches(gids.size(), shown);
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add(Words.counted(count, "unfinished transaction matches", "unfinished transactions match")
                + (count == 0 ? "." : ":"));
        if (count == 0) {
            return lines;
        }
        Table table = new Table("GID", "STATE", "DECISION", "STILL RESERVED", "TYPE");
        for (JsonNode one : shown) {
            table.row(Words.text(one, "gid"), Words.orNothing(Words.text(one, "stateText")),
                    Words.decision(one), Words.orNothing(String.join(", ", held(one))),
                    Words.type(one));
        }
        table.lines().forEach(line -> lines.add(INDENT + line));
        if (count > shown.size()) {
            lines.add(INDENT + "and " + (count - shown.size()) + " more (--json lists all)");
        }
        return lines;
    }

    List<String> warnings(String action) {
        return shown.stream().flatMap(one -> Notices.warnings(one, action).stream()).toList();
    }

    /** Ids of the branches that are neither confirmed nor released. */
    static List<String> held(JsonNode transaction) {
        List<String> held = new ArrayList<>();
        transaction.path("held").forEach(branch -> held.add(Words.clean(branch.asText())));
        return held;
    }

    /** The same as JSON. */
    ArrayNode json() {
        ArrayNode json = Json.MAPPER.createArrayNode();
        for (JsonNode one : shown) {
            ObjectNode line = json.addObject().put("gid", one.path("gid").asText());
            for (String field : List.of("state", "decision", "held", "kind", "types")) {
                if (one.has(field)) {
                    line.set(field, one.path(field));
                }
            }
        }
        return json;
    }
}
