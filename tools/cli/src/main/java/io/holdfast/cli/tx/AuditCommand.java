package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.Pages;
import io.holdfast.cli.client.Query;
import io.holdfast.cli.client.ReportCommand;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.output.Table;
import java.io.PrintWriter;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "audit", description = "Lists the operator commands on all retained transactions, newest first.")
public final class AuditCommand extends ReportCommand {

    private static final int MAX_LIMIT = 100_000;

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

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of lines, 1 to " + MAX_LIMIT
            + " (default: ${DEFAULT-VALUE}).")
    private int limit = 50;

    @Override
    protected JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
        requireRange("--limit", limit, 1, MAX_LIMIT);
        Pages pages = new Pages(client, new Query("/api/v1/audit").with("actor", actor).with("action", action)
                .with("tenant", tenant).with("from", from).with("to", to));
        ObjectNode audit = Json.object();
        ArrayNode lines = audit.putArray("lines");
        while (pages.hasNext() && lines.size() < limit) {
            JsonNode page = pages.next(Math.min(Pages.MAX_SIZE, limit - lines.size()));
            page.path("lines").forEach(lines::add);
            audit.put("truncated", page.path("truncated").asBoolean());
        }
        return audit.put("more", !pages.isComplete());
    }

    @Override
    protected void print(JsonNode audit, Instant now, PrintWriter out) {
        if (audit.path("lines").isEmpty()) {
            out.println("No operator command was found.");
        } else {
            new Table(audit.path("lines"))
                    .column("TIME", "at")
                    .column("ACTOR", "actor")
                    .column("ACTION", "action")
                    .column("GID", "gid")
                    .column("STATE BEFORE", "stateBefore")
                    .column("STATE NOW", "stateNow")
                    .column("REASON", "reason")
                    .print(out);
        }
        if (audit.path("more").asBoolean()) {
            out.println("There may be older commands. Use --limit N to show more.");
        } else if (audit.path("truncated").asBoolean()) {
            out.println("Older commands exceed the capacity of this listing. See the server's log or tx show.");
        }
    }
}
