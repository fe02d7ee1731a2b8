package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code holdfast members lead}. */
@Command(name = "lead", description = {
        "Transfers leadership to a member, for example before maintenance on the current leader.",
        "Returns when the member is the leader."}, mixinStandardHelpOptions = true)
final class MembersLeadCommand extends MembersCommand {

    @Parameters(index = "0", paramLabel = "ID", description = "ID of the member.")
    private String id = "";

    @Override
    JsonNode ask(ServerClient client) throws ClientException, InterruptedException {
        return client.post(MembersCommands.MEMBERS + "/" + ServerClient.encoded(id) + "/lead", Json.object());
    }

    @Override
    void tell(JsonNode answer, PrintWriter out) {
        out.println(Words.text(answer, "leader") + " is now the leader.");
    }
}
