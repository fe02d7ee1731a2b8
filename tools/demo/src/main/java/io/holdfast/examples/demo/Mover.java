package io.holdfast.examples.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.examples.process.ChildProcess;
import io.holdfast.examples.process.JavaProcess;
import io.holdfast.examples.process.WorkDirectory;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.Http;
import io.holdfast.router.internal.journal.Database;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Moves the orders of a run from an old engine to Holdfast, as an operator does: a guard watches and advances by itself. When it has gone
 * back, this types {@code holdfast migrate advance} again.
 *
 * @param journal JDBC URL
 * @param old     address of the old engine
 * @param fresh   address of Holdfast
 */
@SuppressWarnings("deprecation") // uses the router's implementation types
record Mover(WorkDirectory directory, String mainClass, String journal, URI old, URI fresh, Path settings) {
    private static final List<String> JVM_FLAGS = List.of("--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx192m");
    private static final ObjectMapper JSON = new ObjectMapper();
    /** Steps after the first one, which a person takes. */
    private static final int STEPS = 5;
    /** Orders per second. With fewer, most of the run would pass until some of them belong to 5 %. */
    static final int ENOUGH_FOR_5 = 30;
    private static final long LOOK_MILLIS = 2_000;
    private static final long COMMAND_SECONDS = 60;
    /** A contradiction that lasts for so long is no delay. */
    private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** The pauses of a real dtm double. It makes the next pass at once of what would wait longer than this. */
    private static final int LONGEST_PAUSE_SECONDS = 10;
    /** What only the old engine has had, and a person has to look at. */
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

    static Mover start(DemoSettings settings, WorkDirectory directory, String mainClass, String journal, URI fresh)
            throws IOException {
        URI given = settings.old();
        URI old = given == null
                ? Coordinator.start(directory, "old-engine", mainClass, 1, "", List.of()).urls().getFirst()
                : given;
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(journal);
        config.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
        config.setMaximumPoolSize(1);
        try (HikariDataSource pool = new HikariDataSource(config); Database database = new Database(pool)) {
            for (String sql : database.createTableSql()) {
                database.run(connection -> {
                    try (Statement statement = connection.createStatement()) {
                        return statement.execute(sql.replace(";", ""));
                    }
                });
            }
        }
        // A quarter of the time, because the guard looks every few seconds and may have to begin again.
        int hold = Math.max(1, settings.seconds() / (4 * STEPS));
        Path file = Files.writeString(directory.resolve("move.yaml"),
                String.format(Locale.ROOT, SETTINGS, journal, old, fresh, settings.rate() < ENOUGH_FOR_5 ? "" : "5%, ",
                        hold));
        return new Mover(directory, mainClass, journal, old, fresh, file);
    }

    private JavaProcess command(String name, String... arguments) {
        List<String> all = new ArrayList<>(List.of("migrate"));
        all.addAll(List.of(arguments));
        all.addAll(List.of("-f", settings.toString()));
        return new JavaProcess(name, JVM_FLAGS, mainClass, all);
    }

    private String run(String... arguments) throws IOException, InterruptedException {
        Path out = Files.createTempFile(directory.directory(), "move", ".txt");
        List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java")
                .toString()));
        JavaProcess program = command("move", arguments);
        command.addAll(program.jvmFlags());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), program.mainClass()));
        command.addAll(program.arguments());
        Process process = new ProcessBuilder(command).redirectOutput(out.toFile())
                .redirectError(directory.log("move").toFile()).start();
        if (!process.waitFor(COMMAND_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
        }
        return Files.readString(out);
    }

    /** Moves until the load is over. After a way back it goes on as soon as the new engine answers again. */
    void run(BooleanSupplier isOver) throws IOException, SQLException, InterruptedException {
        ChildProcess guard = command("guard", "guard", "--port", "0").start(directory);
        Map<String, Long> faults = new HashMap<>();
        boolean isLast = false;
        while (!isLast) {
            isLast = isOver.getAsBoolean();
            Thread.sleep(LOOK_MILLIS);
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
     * Nothing advances while a person has to look at an order. The operator notes what the old engine has done wrong, and the move goes on.
     *
     * @param seen when each of them was seen first
     */
    private void settle(Map<String, Long> seen) throws IOException, SQLException, InterruptedException {
        for (List<String> fault : rows("select gid, problem" + OLD_FAULTS + "null")) {
            long since = seen.computeIfAbsent(fault.getFirst(), gid -> System.nanoTime());
            if (System.nanoTime() - since > LASTING_NANOS) {
                run("settle", fault.getFirst(), "--reason", fault.getLast());
            }
        }
    }

    private String value(String sql) throws SQLException {
        List<List<String>> rows = rows(sql);
        return rows.isEmpty() ? "" : rows.getFirst().getFirst();
    }

    private List<List<String>> rows(String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(journal);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            List<List<String>> rows = new ArrayList<>();
            while (row.next()) {
                List<String> columns = new ArrayList<>();
                for (int column = 1; column <= row.getMetaData().getColumnCount(); column++) {
                    columns.add(String.valueOf(row.getString(column)));
                }
                rows.add(columns);
            }
            return rows;
        }
    }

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
                    + Integer.parseInt(value("select count(*)" + OLD_FAULTS + "null"));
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
                Thread.sleep(LOOK_MILLIS / 10);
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
                rows("select gid, problem" + OLD_FAULTS + "not null").stream()
                        .map(fault -> fault.getFirst() + ": " + fault.getLast()).toList());
    }
}
