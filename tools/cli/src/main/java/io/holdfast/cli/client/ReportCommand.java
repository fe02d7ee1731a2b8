package io.holdfast.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintWriter;
import java.time.Instant;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** A command that prints one result, as text or as JSON. */
public abstract class ReportCommand extends ClientCommand {

    @Option(names = "--json", description = "Prints JSON.")
    private boolean json;

    /** Returns the result, which {@code --json} prints unchanged. */
    protected abstract JsonNode fetch(ServerClient client) throws ClientException, InterruptedException;

    /** @param now the time by the server's clock */
    protected abstract void print(JsonNode report, Instant now, PrintWriter out);

    @Override
    protected final int run(ServerClient client) throws ClientException, InterruptedException {
        JsonNode report = fetch(client);
        if (json) {
            out().println(Json.line(report));
        } else {
            print(report, client.now(), out());
        }
        return ExitCode.OK;
    }
}
