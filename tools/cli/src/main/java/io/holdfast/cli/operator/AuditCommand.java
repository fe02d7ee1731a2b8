package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.ServerOptions;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code holdfast audit}. */
@Command(name = "audit", description = "Lists the operator commands on all retained transactions, newest first.", mixinStandardHelpOptions = true)
public final class AuditCommand implements Callable<Integer> {

    private static final int MAX_LIMIT = 100_000;
    private static final int MAX_PAGE = 1_000;
    /** Pages can be empty, and the command has to end. */
    private static final int MAX_PAGES = 10_000;

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Option(names = "--actor", paramLabel = "NAME", description = "Filters by person or token name.")
    private @Nullable String actor;

    @Option(names = "--action", paramLabel = "ACTION", description = "Filters by action: retry, pause, resume, cancel or settle.")
    private @Nullable String action;

    @Option(names = "--tenant", paramLabel = "NAME", description = "Selects only the transactions of this tenant.")
    private @Nullable String tenant;

    @Option(names = "--from", paramLabel = "TIME", converter = MomentConverter.class, description = "Earliest time, as a timestamp (2026-11-22T10:00:00Z) or an age (90s, 15m, 2h, 3d).")
    private @Nullable Instant from;

    @Option(names = "--to", paramLabel = "TIME", converter = MomentConverter.class, description = "Latest time, in the same format as --from.")
    private @Nullable Instant to;

    @Option(names = "--limit", paramLabel = "N", defaultValue = "50", description = "Maximum number of lines, 1 to "
            + MAX_LIMIT + " (default: ${DEFAULT-VALUE}).")
    private int limit;

    @Option(names = "--json", description = "Prints JSON.")
    private boolean json;

    @Override
    public Integer call() throws ClientException, InterruptedException {
        CommandLine command = Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine();
        PrintWriter out = command.getOut();
        if (limit < 1 || limit > MAX_LIMIT) {
            throw new ParameterException(command, "--limit=" + limit + " is out of range; allowed: 1 to " + MAX_LIMIT);
        }
        try (ServerClient client = server.open()) {
            JsonNode audit = read(client);
            if (json) {
                out.println(Words.json(audit));
            } else {
                print(audit, out);
            }
        }
        out.flush();
        return CommandLine.ExitCode.OK;
    }

    private JsonNode read(ServerClient client) throws ClientException, InterruptedException {
        String filter = ServerClient.parameter("actor", actor) + ServerClient.parameter("action", action)
                + ServerClient.parameter("tenant", tenant) + ServerClient.parameter("from", from)
                + ServerClient.parameter("to", to);
        ObjectNode audit = Json.object();
        ArrayNode lines = audit.putArray("lines");
        String cursor = null;
        int pages = 0;
        do {
            JsonNode page = client.get("/api/v1/audit?limit=" + Math.min(MAX_PAGE, limit - lines.size()) + filter
                    + ServerClient.parameter("cursor", cursor));
            page.path("lines").forEach(lines::add);
            audit.put("truncated", page.path("truncated").asBoolean());
            cursor = page.path("nextCursor").textValue();
        } while (cursor != null && lines.size() < limit && ++pages < MAX_PAGES);
        return audit.put("more", cursor != null);
    }

    private static void print(JsonNode audit, PrintWriter out) {
        Table table = new Table("TIME", "ACTOR", "ACTION", "GID", "STATE BEFORE", "STATE NOW", "REASON");
        for (JsonNode line : audit.path("lines")) {
            table.row(Stream.of("at", "actor", "action", "gid", "stateBefore", "stateNow", "reason")
                    .map(field -> Words.orNothing(Words.text(line, field))).toArray(String[]::new));
        }
        if (audit.path("lines").isEmpty()) {
            out.println("No operator command was found.");
        } else {
            table.lines().forEach(out::println);
        }
        if (audit.path("more").asBoolean()) {
            out.println("There may be older commands. Use --limit N to show more.");
        } else if (audit.path("truncated").asBoolean()) {
            out.println("Older commands exceed the capacity of this listing. See the server's log or tx show.");
        }
    }
}
