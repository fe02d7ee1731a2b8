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
        "Adds a node that has started with an empty data directory and waits to be added.",
        "The node votes when this command returns."}, mixinStandardHelpOptions = true)
final class MembersAddCommand extends MembersCommand {

    @Parameters(index = "0", paramLabel = "ID", description = "ID of the node; no other node may ever have had it.")
    private String id = "";

    @Parameters(index = "1", paramLabel = "HOST:PORT", description = "Address of its log for the other nodes.")
    private String log = "";

    @Parameters(index = "2", paramLabel = "URL", description = "Its URL for requests.")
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
