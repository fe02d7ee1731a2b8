package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code holdfast members add}. */
@Command(name = "add", description = {
        "Adds a node to the cluster. Start the node with an empty data directory first.",
        "Returns when the node is a voting member."}, mixinStandardHelpOptions = true)
final class MembersAddCommand extends MembersCommand {

    @Parameters(index = "0", paramLabel = "ID", description = "Node ID. The IDs of current and former members cannot be reused.")
    private String id = "";

    @Parameters(index = "1", paramLabel = "HOST:PORT", description = "Replication address of the node.")
    private String log = "";

    @Parameters(index = "2", paramLabel = "URL", description = "API URL of the node.")
    private String api = "";

    @Override
    JsonNode ask(ServerClient client) throws ClientException, InterruptedException {
        return client.post(MembersCommands.MEMBERS, Json.object().put("id", id).put("log", log).put("api", api));
    }

    @Override
    void tell(JsonNode answer, PrintWriter out) {
        out.println(Words.clean(id) + " is a member.");
        sayConfiguration(answer, out);
    }
}
