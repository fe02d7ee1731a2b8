package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.ServerOptions;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code holdfast tx events}. */
@Command(name = "events", description = "Prints transactions as they change, until it is interrupted. Rapid changes to one transaction are combined.", mixinStandardHelpOptions = true)
final class TxEventsCommand implements Callable<Integer> {

    private static final Duration RECONNECT_DELAY = Duration.ofSeconds(1);
    private static final int MAX_PER_EVENT = 1_000;

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Option(names = "--tenant", paramLabel = "NAME", description = "Selects only the transactions of this tenant.")
    private @Nullable String tenant;

    @Option(names = "--json", description = "Prints one JSON object per line.")
    private boolean json;

    @Override
    public Integer call() throws ClientException, InterruptedException {
        CommandLine command = Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine();
        PrintWriter out = command.getOut();
        try (ServerClient client = server.open()) {
            String path = "/api/v1/events?limit=" + MAX_PER_EVENT + ServerClient.parameter("tenant", tenant);
            while (!out.checkError()) {
                client.events(path, event -> print(event, out, command.getErr()));
                if (!out.checkError()) {
                    command.getErr().println("holdfast: reconnecting; changes in the meantime are not shown");
                    Thread.sleep(RECONNECT_DELAY);
                }
            }
        }
        out.flush();
        return CommandLine.ExitCode.OK;
    }

    /** Returns whether the output is still open. */
    private boolean print(JsonNode event, PrintWriter out, PrintWriter err) {
        if (event.path("skipped").asBoolean()) {
            err.println("holdfast: too many changes; some are not shown");
        }
        JsonNode newestFirst = event.path("transactions");
        for (int i = newestFirst.size() - 1; i >= 0; i--) {
            JsonNode one = newestFirst.get(i);
            out.println(json
                    ? Words.json(one)
                    : Words.text(one, "updatedAt") + "  " + Words.text(one, "gid") + "  " + Words.text(one, "stateText")
                            + (one.path("paused").asBoolean() ? " (paused)" : "")
                            + (one.path("needsAttention").asBoolean() ? " (needs attention)" : ""));
        }
        return !out.checkError();
    }
}
