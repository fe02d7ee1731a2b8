package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.ServerOptions;
import io.holdfast.cli.client.TerminalText;
import java.io.PrintWriter;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast tx payload}. */
@Command(name = "payload", description = "Prints the payload of a branch. Content that is unsafe on a terminal is printed as with --json. Requires the role operator.", mixinStandardHelpOptions = true)
final class TxPayloadCommand implements Callable<Integer> {

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Parameters(index = "0", paramLabel = "GID", description = "The gid or business key of the transaction.")
    private String gid = "";

    @Parameters(index = "1", paramLabel = "BRANCH", description = "The branch ID.")
    private String branchId = "";

    @Option(names = "--try-result", description = "Prints the Try result instead.")
    private boolean tryResult;

    @Option(names = "--json", description = "Prints JSON.")
    private boolean json;

    @Override
    public Integer call() throws ClientException, InterruptedException {
        CommandLine command = Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine();
        PrintWriter out = command.getOut();
        try (ServerClient client = server.open()) {
            JsonNode stored = client.get(Cases.path(Cases.byGidOrKey(client, gid).path("gid").asText(),
                    "/branches/~/" + (tryResult ? "tryResult" : "payload") + "?branchId="
                            + ServerClient.encoded(branchId)));
            if (!stored.path("available").asBoolean()) {
                throw new ClientException("the content was discarded when the transaction finished");
            }
            String content = stored.path("content").asText();
            boolean isPlain = stored.path("encoding").asText().equals("utf-8")
                    && TerminalText.oneLine(content).equals(content.replaceAll("[\\n\\t]", " "));
            if (!json && !isPlain) {
                command.getErr().println("holdfast: the content is not plain text, so it is wrapped in JSON");
            }
            out.println(json || !isPlain ? Words.json(stored) : content);
        }
        out.flush();
        return CommandLine.ExitCode.OK;
    }
}
