package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Query;
import io.holdfast.cli.client.ReportCommand;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.output.Fields;
import io.holdfast.cli.output.Table;
import java.io.PrintWriter;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "locks", description = "Lists the row locks of Seata's AT mode with their holders, and the waiting requests.")
public final class LocksCommand extends ReportCommand {

    @Option(names = "--database", paramLabel = "TEXT", description = "Selects databases whose name contains this text.")
    private @Nullable String database;

    @Option(names = "--table", paramLabel = "NAME", description = "Selects the rows of this table.")
    private @Nullable String table;

    @Option(names = "--key", paramLabel = "KEY", description = "Selects the rows with this primary key. Not available to a viewer.")
    private @Nullable String key;

    @Option(names = "--gid", paramLabel = "GID", description = "Selects the locks that this transaction holds or waits for.")
    private @Nullable String gid;

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of locks, and of waiting requests, 1 to 1000 (default: ${DEFAULT-VALUE}).")
    private int limit = 100;

    @Override
    protected JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
        return client.get(new Query("/api/v1/locks").with("limit", limit).with("database", database)
                .with("table", table).with("key", key).with("gid", gid));
    }

    @Override
    protected void print(JsonNode report, Instant now, PrintWriter out) {
        out.println(
                "Locked rows: " + report.path("lockedRows") + ", waiting requests: " + report.path("waitingRequests"));
        if (!report.path("locks").isEmpty()) {
            locks(report.path("locks")).print(out);
        } else if (database != null || table != null || key != null || gid != null) {
            out.println("No lock matches.");
        }
        if (!report.path("waiting").isEmpty()) {
            out.println();
            waiting(report.path("waiting")).print(out);
        }
        if (report.path("locks").valueStream().anyMatch(lock -> lock.at("/holder/blocked").asBoolean())) {
            out.println(
                    "A blocked rollback keeps its locks until an operator repairs the rows. See holdfast tx show HOLDER.");
        }
        if (!report.path("complete").asBoolean()) {
            out.println("The list is incomplete. Narrow the filter, or raise --limit.");
        }
    }

    private static Table locks(JsonNode locks) {
        return new Table(locks)
                .column("DATABASE", "database")
                .column("TABLE", "table")
                .column("KEY", ResourceText::key)
                .column("HOLDER", lock -> lock.at("/holder/gid").asText())
                .column("BRANCH", lock -> lock.at("/holder/branchId").asText())
                .column("APPLICATION", lock -> lock.at("/holder/application").asText())
                .column("AGE", lock -> Fields.duration(lock.path("holder"), "ageMillis"))
                .column("STATE", lock -> state(lock.path("holder")));
    }

    private static String state(JsonNode holder) {
        String state = switch (Fields.text(holder, "state")) {
            case "TRYING" -> "undecided";
            case "CANCELLING" -> holder.path("blocked").asBoolean() ? "rollback blocked" : "rolling back";
            default -> Fields.text(holder, "state");
        };
        return holder.path("paused").asBoolean() ? state + ", paused" : state;
    }

    private static Table waiting(JsonNode requests) {
        return new Table(requests)
                .column("WAITING", "gid")
                .column("APPLICATION", "application")
                .column("WAITS FOR", request -> request.path("heldBy").isEmpty()
                        ? "an earlier request"
                        : Fields.joined(request.path("heldBy"), ", "))
                .column("ROWS", request -> ResourceText.rows(request.path("locks")));
    }
}
