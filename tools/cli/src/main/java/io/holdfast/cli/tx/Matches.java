package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.output.Fields;
import io.holdfast.cli.output.Table;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The transactions that an action would apply to, as the operator sees them before confirming it.
 *
 * @param shown the full views of the first ones; only the gid if a transaction is no longer known
 */
record Matches(List<String> gids, List<JsonNode> shown) {

    private static final String INDENT = "  ";

    static Matches read(ServerClient client, List<String> gids, int maxShown)
            throws ClientException, InterruptedException {
        List<JsonNode> shown = new ArrayList<>();
        for (String gid : gids.stream().limit(maxShown).toList()) {
            shown.add(TransactionApi.find(client, gid).orElse(Json.object().put("gid", gid)));
        }
        return new Matches(gids, shown);
    }

    void print(PrintWriter out) {
        out.println(Fields.counted(gids.size(), "unfinished transaction matches", "unfinished transactions match")
                + (gids.isEmpty() ? "." : ":"));
        if (gids.isEmpty()) {
            return;
        }
        new Table(shown)
                .column("GID", "gid")
                .column("STATE", "stateText")
                .column("DECISION", TransactionFields::decision)
                .column("STILL RESERVED", TransactionFields::reserved)
                .column("TYPE", TransactionFields::type)
                .lines().forEach(line -> out.println(INDENT + line));
        if (gids.size() > shown.size()) {
            out.println(INDENT + "and " + (gids.size() - shown.size()) + " more (--json lists all)");
        }
    }

    List<String> warnings(String action) {
        return shown.stream().flatMap(one -> Notices.warnings(one, action).stream()).toList();
    }

    ObjectNode json() {
        ObjectNode json = Json.object().put("matched", gids.size());
        gids.forEach(json.putArray("gids")::add);
        json.putArray("shown").addAll(shown.stream()
                .map(one -> one.<ObjectNode>deepCopy().retain("gid", "state", "decision", "held", "kind", "types"))
                .toList());
        return json;
    }
}
