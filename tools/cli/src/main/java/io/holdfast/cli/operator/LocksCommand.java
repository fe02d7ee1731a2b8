package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code holdfast locks}. */
@Command(name = "locks", description = "Lists the row locks of Seata's AT mode with their holders, and the waiting requests.", mixinStandardHelpOptions = true)
public final class LocksCommand extends ReportCommand {

    @Option(names = "--database", paramLabel = "TEXT", description = "Selects databases whose name contains this text.")
    private @Nullable String database;

    @Option(names = "--table", paramLabel = "NAME", description = "Selects the rows of this table.")
    private @Nullable String table;

    @Option(names = "--key", paramLabel = "KEY", description = "Selects the rows with this primary key. Not available to a viewer.")
    private @Nullable String key;

    @Option(names = "--gid", paramLabel = "GID", description = "Selects the locks that this transaction holds or waits for.")
    private @Nullable String gid;

    @Option(names = "--limit", paramLabel = "N", defaultValue = "100", description = "Maximum number of locks, and of waiting requests, 1 to 1000 (default: ${DEFAULT-VALUE}).")
    private int limit = 100;

    @Override
    JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
        return client.get("/api/v1/locks?limit=" + limit + filter());
    }

    private String filter() {
        return parameter("database", database) + parameter("table", table) + parameter("key", key)
                + parameter("gid", gid);
    }

    private static String parameter(String name, @Nullable String value) {
        return value == null ? "" : "&" + name + "=" + ServerClient.encoded(value);
    }

    @Override
    void print(JsonNode report, PrintWriter out) {
        out.println("Locked rows: " + report.path("lockedRows") + ", waiting requests: "
                + report.path("waitingRequests"));
        if (!report.path("locks").isEmpty()) {
            locks(report.path("locks")).lines().forEach(out::println);
        } else if (!filter().isEmpty()) {
            out.println("No lock matches.");
        }
        if (!report.path("waiting").isEmpty()) {
            out.println();
            waiting(report.path("waiting")).lines().forEach(out::println);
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
        Table rows = new Table("DATABASE", "TABLE", "KEY", "HOLDER", "BRANCH", "APPLICATION", "AGE", "STATE");
        for (JsonNode lock : locks) {
            JsonNode holder = lock.path("holder");
            rows.row(cell(lock, "database"), cell(lock, "table"), ResourceText.key(lock), cell(holder, "gid"),
                    cell(holder, "branchId"), cell(holder, "application"),
                    Words.span(Duration.ofMillis(holder.path("ageMillis").asLong())), state(holder));
        }
        return rows;
    }

    private static String state(JsonNode holder) {
        String state = switch (Words.text(holder, "state")) {
            case "TRYING" -> "undecided";
            case "CANCELLING" -> holder.path("blocked").asBoolean() ? "rollback blocked" : "rolling back";
            default -> Words.text(holder, "state");
        };
        return holder.path("paused").asBoolean() ? state + ", paused" : state;
    }

    private static Table waiting(JsonNode requests) {
        Table rows = new Table("WAITING", "APPLICATION", "WAITS FOR", "ROWS");
        for (JsonNode request : requests) {
            String holders = request.path("heldBy").valueStream().map(holder -> Words.clean(holder.asText()))
                    .collect(Collectors.joining(", "));
            rows.row(cell(request, "gid"), cell(request, "application"),
                    holders.isEmpty() ? "an earlier request" : holders, ResourceText.rows(request.path("locks")));
        }
        return rows;
    }
}
