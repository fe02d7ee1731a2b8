package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import java.io.PrintWriter;
import picocli.CommandLine.Command;

/** {@code holdfast members list}. */
@Command(name = "list", description = "Lists the members with their role, availability and replication lag.", mixinStandardHelpOptions = true)
final class MembersListCommand extends MembersCommand {

    private static final int MILLIS = 1_000;

    @Override
    JsonNode ask(ServerClient client) throws ClientException, InterruptedException {
        return client.get(MembersCommands.CLUSTER);
    }

    @Override
    void tell(JsonNode answer, PrintWriter out) {
        String leader = Words.text(answer, "leader");
        Table table = new Table("ID", "LOG", "REQUESTS", "STATE", "BEHIND");
        for (JsonNode member : answer.path("members")) {
            table.row(Words.text(member, "id"), Words.text(member, "log"), Words.text(member, "api"),
                    state(member, leader), behind(member));
        }
        table.lines().forEach(out::println);
        out.println("Reported by " + Words.text(answer, "node") + " (" + Words.text(answer, "standing") + "), term "
                + Words.text(answer, "term") + (leader.isEmpty() ? "; no known leader" : ""));
    }

    /** Only the leader knows which members are up. Without a leader, and with nodes of an older version, this is unknown. */
    private static String state(JsonNode member, String leader) {
        if (Words.text(member, "id").equals(leader)) {
            return "leads";
        }
        JsonNode isUp = member.path("up");
        return !isUp.isBoolean()
                ? "unknown"
                : isUp.asBoolean() ? "up" : "down for " + member.path("silentMillis").asLong() / MILLIS + " s";
    }

    private static String behind(JsonNode member) {
        JsonNode missing = member.path("missingEntries");
        return missing.isNumber() ? missing.asLong() + (missing.asLong() == 1 ? " entry" : " entries") : "unknown";
    }
}
