package io.holdfast.examples.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.components.ChildProcess;
import io.holdfast.components.HoldfastServer;
import io.holdfast.components.Site;
import io.holdfast.components.Sql;
import io.holdfast.components.WorkDirectory;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.Http;
import io.holdfast.router.internal.journal.Database;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Migrates the orders of a run from an old engine to Holdfast, as an operator does: a guard watches and advances by itself. After an
 * automatic rollback, this runs {@code holdfast migrate advance} again.
 *
 * @param journal JDBC URL
 * @param old     address of the old engine
 * @param fresh   address of Holdfast
 */
record MigrationDriver(WorkDirectory directory, String journal, URI old, URI fresh, Path settings,
        ChildProcess guard) {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** Steps after the first one, which a person takes. */
    private static final int STEPS = 5;
    /** Orders per second. With fewer, most of the run would pass until some of them belong to 5 %. */
    static final int ENOUGH_FOR_5 = 30;
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 2_000;
    /** A mismatch that lasts this long is not just a delay. */
    private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** dtm doubles its retry intervals. Transactions that would wait longer than this are retried at once. */
    private static final int LONGEST_PAUSE_SECONDS = 10;
    /** Orders that only the old engine has processed, and that an operator must review. */
    private static final String OLD_FAULTS = " from holdfast_journal where upstream = 'old' and left_upstream is null"
            + " and problem is not null and settled is ";
    /** Faults and kills make both sides fail and wait, so only what is much worse on the new one counts. */
    private static final String SETTINGS = """
            service: order-service
            journal: "%s"
            old: {name: old, type: saga, engine: "%s"}
            new: {name: new, engine: "%s"}
            steps: [0%%, %s20%%, 50%%, 100%%, drain]
            hold: {0%%: %ds}
            forward: auto
            gates: {window: 10s, least: 5, failed: 30%%, slow: 100%%, changedOver: 50%%}
            """;

    /** Returns when the guard is watching. Started beside the load, it might not get enough CPU time to connect within its limit. */
    static MigrationDriver start(DemoSettings settings, WorkDirectory directory, String journal, URI fresh)
            throws IOException, InterruptedException {
        URI given = settings.old();
        URI old = given == null
                ? HoldfastServer.start(directory, "old-engine",
                        new HoldfastServer.Options(Jvms.SERVER, List.of("listen: 127.0.0.1"), List.of())).url()
                : given;
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(journal);
        config.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
        config.setMaximumPoolSize(1);
        try (HikariDataSource pool = new HikariDataSource(config); Database database = new Database(pool)) {
            for (String sql : database.createTableSql()) {
                database.run(connection -> Sql.update(connection, sql.replace(";", "")));
            }
        }
        // A quarter of the time, because the guard looks every few seconds and may have to begin again.
        int hold = Math.max(1, settings.seconds() / (4 * STEPS));
        Path file = Files.writeString(directory.resolve("move.yaml"),
                String.format(Locale.ROOT, SETTINGS, journal, old, fresh, settings.rate() < ENOUGH_FOR_5 ? "" : "5%, ",
                        hold));
        ChildProcess guard = command(directory, "guard", file, "guard", "--port", "0");
        guard.awaitOutput("watching ");
        return new MigrationDriver(directory, journal, old, fresh, file, guard);
    }

    private static ChildProcess command(Site site, String name, Path settings, String... arguments)
            throws IOException {
        List<String> all = new ArrayList<>(List.of("migrate"));
        all.addAll(List.of(arguments));
        all.addAll(List.of("-f", settings.toString()));
        return Jvms.COMMAND.start(site, name, all);
    }

    /** Returns the standard output of the command; empty after a timeout. */
    private String run(String... arguments) throws IOException, InterruptedException {
        try (ChildProcess command = command(directory.piped(), "migrate", settings, arguments)) {
            // The output is short enough for the buffer of the pipe.
            return command.process().waitFor(COMMAND_TIMEOUT)
                    ? command.process().inputReader(StandardCharsets.UTF_8).readAllAsString()
                    : "";
        }
    }

    /** Migrates until the load is over. After a rollback, it resumes as soon as the new engine responds again. */
    void run(BooleanSupplier isOver) throws IOException, SQLException, InterruptedException {
        Map<String, Long> faults = new HashMap<>();
        boolean isLast = false;
        while (!isLast) {
            isLast = isOver.getAsBoolean();
            Thread.sleep(POLL_MILLIS);
            guard.requireAlive();
            String rules = value("select document from holdfast_rules order by revision desc limit 1");
            if (rules.isEmpty()) {
                run("advance");
            } else if (rules.equals("{}") && answers(fresh)) {
                boolean wasDrained = !value("select 1 from holdfast_rules where document like '%\"default\":\"new\"%'")
                        .isEmpty();
                run("advance", wasDrained ? "drain" : "20%", "--reason", "the new engine is back");
            }
            settle(faults);
        }
    }

    private static boolean answers(URI engine) {
        try {
            return new Http(engine.toString(), "").get("/api/ping").isSuccess();
        } catch (EngineException e) {
            return false;
        }
    }

    /**
     * An order that needs review blocks the migration. This records the fault of the old engine, so that the migration continues.
     *
     * @param seen when each of them was seen first
     */
    private void settle(Map<String, Long> seen) throws IOException, SQLException, InterruptedException {
        for (OldFault fault : oldFaults("null")) {
            long since = seen.computeIfAbsent(fault.gid(), gid -> System.nanoTime());
            if (System.nanoTime() - since > LASTING_NANOS) {
                run("settle", fault.gid(), "--reason", fault.problem());
            }
        }
    }

    private String value(String sql) throws SQLException {
        return rows(sql, row -> row.getString(1)).stream().findFirst().orElse("");
    }

    private <T> List<T> rows(String sql, Sql.RowMapper<T> mapper) throws SQLException {
        try (Connection connection = DriverManager.getConnection(journal)) {
            return Sql.query(connection, sql, mapper);
        }
    }

    /** @param settled {@code null} or {@code not null} */
    private List<OldFault> oldFaults(String settled) throws SQLException {
        return rows("select gid, problem" + OLD_FAULTS + settled,
                row -> new OldFault(row.getString(1), row.getString(2)));
    }

    private record OldFault(String gid, String problem) {}

    /** Waits until the old engine and the journal have nothing open. Returns what is left at the time limit. */
    int awaitEnd(Duration atMost) throws IOException, SQLException, InterruptedException {
        Http engine = new Http(old.toString(), "");
        long giveUpAtNanos = System.nanoTime() + atMost.toNanos();
        long wakeAtNanos = System.nanoTime();
        Map<String, Long> faults = new HashMap<>();
        int left;
        do {
            if (System.nanoTime() - wakeAtNanos >= 0) {
                wake(engine);
                wakeAtNanos += TimeUnit.SECONDS.toNanos(LONGEST_PAUSE_SECONDS);
            }
            settle(faults);
            left = Integer.parseInt(value("select count(*) from holdfast_journal"
                    + " where state not in ('COMMITTED', 'ROLLED_BACK')"))
                    + oldFaults("null").size();
            for (String status : List.of("submitted", "aborting")) {
                try {
                    left += engine.get("/api/dtmsvr/all?status=" + status).text().contains("\"" + status + "\"")
                            ? 1
                            : 0;
                } catch (EngineException e) {
                    left++;
                }
            }
            if (left > 0) {
                Thread.sleep(POLL_MILLIS / 10);
            }
        } while (left > 0 && System.nanoTime() - giveUpAtNanos < 0);
        return left;
    }

    /** A Holdfast as the old engine has no such request, and needs none. */
    private static void wake(Http engine) {
        try {
            engine.get("/api/dtmsvr/resetCronTime?limit=1000&timeout=" + LONGEST_PAUSE_SECONDS);
        } catch (EngineException e) {
            // The count of what is left tells whether it answers.
        }
    }

    MoveResult result() throws IOException, SQLException, InterruptedException {
        JsonNode status = JSON.readTree(run("status", "--json"));
        long slowest = Long.parseLong(value("""
                select coalesce(max(j.began_at_millis - r.changed_at_millis), 0) from holdfast_rules r
                join holdfast_journal j on j.rules < r.revision and j.began_at_millis > r.changed_at_millis
                  and j.instance <> 'adopted' and j.rules > 0"""));
        return new MoveResult(status.path("step").asText("unknown"),
                Integer.parseInt(value("select count(*) from holdfast_rules")), slowest,
                Integer.parseInt(value("select count(*) from holdfast_rules where document = '{}'")),
                status.path("mismatches").asLong(-1),
                Long.parseLong(value("select count(*) from holdfast_journal where upstream = 'old'")),
                Long.parseLong(value("select count(*) from holdfast_journal where upstream = 'new'")),
                oldFaults("not null").stream()
                        .map(fault -> fault.gid() + ": " + fault.problem()).toList());
    }
}
