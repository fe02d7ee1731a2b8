package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ReportCommand;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.runtime.process.ShellText;
import java.io.PrintWriter;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "payload", description = "Prints the payload of a branch. Content that is unsafe on a terminal is printed as with --json. Requires the role operator.")
final class TxPayloadCommand extends ReportCommand {

    @Parameters(index = "0", paramLabel = "GID", description = "The gid or business key of the transaction.")
    private String gid = "";

    @Parameters(index = "1", paramLabel = "BRANCH", description = "The branch ID.")
    private String branchId = "";

    @Option(names = "--try-result", description = "Prints the Try result instead.")
    private boolean tryResult;

    @Override
    protected JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
        JsonNode stored = client.get(TransactionApi
                .path(TransactionApi.byGidOrKey(client, gid), "/branches/~/" + (tryResult ? "tryResult" : "payload"))
                .with("branchId", branchId));
        if (!stored.path("available").asBoolean()) {
            throw new ClientException("the content was discarded when the transaction finished");
        }
        return stored;
    }

    @Override
    protected void print(JsonNode stored, Instant now, PrintWriter out) {
        String content = stored.path("content").asText();
        if (stored.path("encoding").asText().equals("utf-8")
                && ShellText.oneLine(content).equals(content.replaceAll("[\\n\\t]", " "))) {
            out.println(content);
        } else {
            err().println("holdfast: the content is not plain text, so it is wrapped in JSON");
            out.println(Json.line(stored));
        }
    }
}
