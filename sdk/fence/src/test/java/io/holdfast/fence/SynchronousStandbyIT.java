package io.holdfast.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.api.Operation;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A repeated call may find a commit that was never acknowledged, and that a failover would lose. It succeeds only after the standby has it. */
@Timeout(60)
class SynchronousStandbyIT {

    private static final FenceSettings SETTINGS = FenceSettings.defaults().withCreate(FenceSettings.Create.ALWAYS);

    @SuppressWarnings("NullAway.Init") // set before the tests
    private static EmbeddedPostgres server;

    @BeforeAll
    static void start() throws IOException, SQLException {
        server = EmbeddedPostgres.builder().setServerConfig("max_prepared_transactions", "10")
                .setServerConfig("synchronous_commit", "on").start();
        execute("create table probes (id integer)");
    }

    @AfterAll
    static void stop() throws IOException {
        server.close();
    }

    private static void execute(String sql) throws SQLException {
        try (Connection connection = server.getPostgresDatabase().getConnection()) {
            Variant.execute(connection, sql);
        }
    }

    private static void requireStandby(String name) throws SQLException {
        execute("alter system set synchronous_standby_names = '" + name + "'");
        execute("select pg_reload_conf()");
    }

    private static int waitingCommits() throws SQLException {
        try (Connection connection = server.getPostgresDatabase().getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement
                        .executeQuery("select count(*) from pg_stat_activity where wait_event = 'SyncRep'")) {
            row.next();
            return row.getInt(1);
        }
    }

    /** Returns when the work has ended, or one more commit waits for the standby. */
    private static <T> FutureTask<T> runUntilItWaits(Callable<T> work) throws Exception {
        int before = waitingCommits();
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        while (!task.isDone() && waitingCommits() == before) {
            Thread.sleep(10);
        }
        return task;
    }

    /** The server applies the setting asynchronously. */
    private static FutureTask<?> stopStandby() throws Exception {
        requireStandby("absent");
        while (true) {
            FutureTask<?> probe = runUntilItWaits(() -> {
                execute("insert into probes values (1)");
                return true;
            });
            if (!probe.isDone()) {
                return probe;
            }
        }
    }

    private static FenceResult deliver(Fence fence, String gid, Operation operation) throws Exception {
        return fence
                .pass(new Delivery(new BranchCall(gid, "01", operation), Duration.ofSeconds(20), () -> ""), () -> "")
                .result();
    }

    @ParameterizedTest
    @CsvSource({"xa, TRY, CONFIRM", "xa, TRY, CANCEL", "local, TRY, CONFIRM", "local, ACTION, ACTION",
            "dtm, TRY, CANCEL", "steps, ACTION, ACTION", "steps, ACTION, COMPENSATE"})
    void aRepeatedCallWaitsForTheStandby(String kind, Operation first, Operation repeated) throws Exception {
        DataSource database = server.getPostgresDatabase();
        Fence fence = switch (kind) {
            case "xa" -> Fence.xa(database, SETTINGS);
            case "local" -> Fence.local(database, SETTINGS);
            case "dtm" -> Fence.dtm(database, SETTINGS);
            default -> Fence.steps(database, SETTINGS);
        };
        String gid = Participant.newGid();
        deliver(fence, gid, first);
        deliver(fence, gid, repeated);

        FutureTask<?> probe = stopStandby();
        FutureTask<FenceResult> repetition = runUntilItWaits(() -> deliver(fence, gid, repeated));
        boolean hasWaited = !repetition.isDone();
        requireStandby("");
        probe.get();

        assertThat(repetition.get()).isEqualTo(FenceResult.ALREADY_DONE);
        assertThat(hasWaited).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"CONFIRM", "CANCEL"})
    void anXaDecisionFailsIfATimeoutEndsItsWaitForTheStandby(Operation decision) throws Exception {
        Fence fence = Fence.xa(server.getPostgresDatabase(Map.of("options", "-c statement_timeout=1500")), SETTINGS);
        String gid = Participant.newGid();
        deliver(fence, gid, Operation.TRY);

        FutureTask<?> probe = stopStandby();
        Throwable first = catchThrowable(() -> deliver(fence, gid, decision));
        requireStandby("");
        probe.get();

        assertThat(first).hasMessageContaining("may not be durable");
        assertThat(deliver(fence, gid, decision).isSuccess()).isTrue();
    }
}
