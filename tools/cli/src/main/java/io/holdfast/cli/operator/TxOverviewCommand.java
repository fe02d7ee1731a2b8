package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.ServerOptions;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code holdfast tx overview}. */
@Command(name = "overview", description = "Counts the unfinished transactions by what they wait for.", mixinStandardHelpOptions = true)
final class TxOverviewCommand implements Callable<Integer> {

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Option(names = "--tenant", paramLabel = "NAME", description = "Selects only the transactions of this tenant.")
    private @Nullable String tenant;

    @Option(names = "--json", description = "Prints JSON.")
    private boolean json;

    @Override
    public Integer call() throws ClientException, InterruptedException {
        CommandLine command = Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine();
        PrintWriter out = command.getOut();
        try (ServerClient client = server.open()) {
            JsonNode overview = client
                    .get("/api/v1/overview" + (tenant == null ? "" : "?tenant=" + ServerClient.encoded(tenant)));
            if (json) {
                out.println(Words.json(overview));
            } else {
                print(overview, client.now(), out);
            }
        }
        out.flush();
        return CommandLine.ExitCode.OK;
    }

    private static void print(JsonNode overview, Instant now, PrintWriter out) {
        out.println("Unfinished: " + overview.path("unfinished") + ", needing attention: "
                + overview.path("needAttention") + ", paused: " + overview.path("paused"));
        Table table = new Table("COUNT", "ATTENTION", "WAITS FOR", "TARGET", "OLDEST", "EXAMPLE", "CAUSE", "ERROR");
        for (JsonNode cause : overview.path("causes")) {
            table.row(Words.text(cause, "count"), Words.text(cause, "needAttention"), Words.text(cause, "waitsFor"),
                    Words.orNothing(Words.text(cause, "target")), Words.ago(cause.path("oldest"), "createdAt", now),
                    Words.text(cause.path("oldest"), "gid"), Words.text(cause, "id"),
                    Words.orNothing(Words.text(cause, "error")));
        }
        if (!overview.path("causes").isEmpty()) {
            table.lines().forEach(out::println);
            out.println(Groups.COUNTED_ONCE);
        }
        if (overview.path("omittedCauses").asInt() > 0) {
            out.println("Further causes: " + overview.path("omittedCauses"));
        }
        if (!overview.path("complete").asBoolean()) {
            out.println("The counts are incomplete: only the oldest transactions were examined.");
        }
    }
}
