package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code holdfast members remove}. */
@Command(name = "remove", description = {
        "Removes a running or stopped member. A leader transfers its leadership first.",
        "The member's process exits. It cannot rejoin with its existing data."}, mixinStandardHelpOptions = true)
final class MembersRemoveCommand extends MembersCommand {

    @Parameters(index = "0", paramLabel = "ID", description = "ID of the member.")
    private String id = "";

    @Override
    JsonNode ask(ServerClient client) throws ClientException, InterruptedException {
        return client.delete(MembersCommands.MEMBERS + "/" + ServerClient.encoded(id));
    }

    @Override
    void tell(JsonNode answer, PrintWriter out) {
        out.println(Words.clean(id) + " is no longer a member.");
        sayConfiguration(answer, out);
    }
}
