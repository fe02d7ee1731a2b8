package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.CommandGroup;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.Query;
import io.holdfast.cli.client.ReportCommand;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.output.Fields;
import io.holdfast.cli.output.Table;
import io.holdfast.runtime.process.ShellText;
import java.io.PrintWriter;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code holdfast members}. Any node accepts these commands. */
@Command(name = "members", description = "Lists and changes the members of a cluster.", subcommands = {
        MembersCommands.ListMembers.class, MembersCommands.Add.class, MembersCommands.Remove.class,
        MembersCommands.Lead.class})
public final class MembersCommands extends CommandGroup {

    private static final String CLUSTER = "/api/v1/cluster";
    private static final String MEMBERS = CLUSTER + "/members";

    @Command(name = "list", description = "Lists the members with their role, availability and replication lag.")
    static final class ListMembers extends ReportCommand {

        @Override
        protected JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
            return client.get(CLUSTER);
        }

        @Override
        protected void print(JsonNode cluster, Instant now, PrintWriter out) {
            String leader = Fields.text(cluster, "leader");
            new Table(cluster.path("members"))
                    .column("ID", "id")
                    .column("LOG", "log")
                    .column("REQUESTS", "api")
                    .column("STATE", member -> Fields.text(member, "id").equals(leader) ? "leads" : state(member))
                    .column("BEHIND", member -> behind(member.path("missingEntries")))
                    .print(out);
            out.println("Reported by " + Fields.text(cluster, "node") + " (" + Fields.text(cluster, "standing")
                    + "), term " + Fields.text(cluster, "term") + (leader.isEmpty() ? "; no known leader" : ""));
        }

        /** Only a leader knows which members are up. */
        private static String state(JsonNode member) {
            if (!member.path("up").isBoolean()) {
                return "unknown";
            }
            return member.path("up").asBoolean()
                    ? "up"
                    : "down for " + member.path("silentMillis").asLong() / 1_000 + " s";
        }

        private static String behind(JsonNode entries) {
            return entries.isNumber() ? Fields.counted(entries.asLong(), "entry", "entries") : "unknown";
        }
    }

    private abstract static class Change extends ReportCommand {

        abstract JsonNode send(ServerClient client) throws ClientException, InterruptedException;

        @Override
        protected JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
            try {
                return send(client);
            } catch (ClientException e) {
                throw e.adviseIfUnknown("The change may have been applied or may still be in progress:"
                        + " check with members list" + server.again());
            }
        }

        static void printConfiguration(JsonNode cluster, PrintWriter out) {
            out.println("Set cluster.members in each node's configuration to:");
            for (JsonNode member : cluster.path("members")) {
                out.println("    - " + Fields.text(member, "id") + " " + Fields.text(member, "log") + " "
                        + Fields.text(member, "api"));
            }
        }
    }

    @Command(name = "add", description = {
            "Adds a node to the cluster. Start the node with an empty data directory first.",
            "Returns when the node is a voting member."})
    static final class Add extends Change {

        @Parameters(index = "0", paramLabel = "ID", description = "Node ID. The IDs of current and former members cannot be reused.")
        private String id = "";

        @Parameters(index = "1", paramLabel = "HOST:PORT", description = "Replication address of the node.")
        private String log = "";

        @Parameters(index = "2", paramLabel = "URL", description = "API URL of the node.")
        private String api = "";

        @Override
        JsonNode send(ServerClient client) throws ClientException, InterruptedException {
            return client.post(MEMBERS, Json.object().put("id", id).put("log", log).put("api", api));
        }

        @Override
        protected void print(JsonNode cluster, Instant now, PrintWriter out) {
            out.println(ShellText.oneLine(id) + " is a member.");
            printConfiguration(cluster, out);
        }
    }

    @Command(name = "remove", description = {
            "Removes a running or stopped member. A leader transfers its leadership first.",
            "The member's process exits. It cannot rejoin with its existing data."})
    static final class Remove extends Change {

        @Parameters(paramLabel = "ID", description = "ID of the member.")
        private String id = "";

        @Override
        JsonNode send(ServerClient client) throws ClientException, InterruptedException {
            return client.delete(MEMBERS + "/" + Query.encoded(id));
        }

        @Override
        protected void print(JsonNode cluster, Instant now, PrintWriter out) {
            out.println(ShellText.oneLine(id) + " is no longer a member.");
            printConfiguration(cluster, out);
        }
    }

    @Command(name = "lead", description = {
            "Transfers leadership to a member, for example before maintenance on the current leader.",
            "Returns when the member is the leader."})
    static final class Lead extends Change {

        @Parameters(paramLabel = "ID", description = "ID of the member.")
        private String id = "";

        @Override
        JsonNode send(ServerClient client) throws ClientException, InterruptedException {
            return client.post(MEMBERS + "/" + Query.encoded(id) + "/lead", Json.object());
        }

        @Override
        protected void print(JsonNode cluster, Instant now, PrintWriter out) {
            out.println(Fields.text(cluster, "leader") + " is now the leader.");
        }
    }
}
