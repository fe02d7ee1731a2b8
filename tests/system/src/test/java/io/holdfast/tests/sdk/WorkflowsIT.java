package io.holdfast.tests.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.HoldfastException;
import io.holdfast.client.Holdfast;
import io.holdfast.components.FreePort;
import io.holdfast.components.WorkDirectory;
import io.holdfast.examples.process.EmbeddedDatabase;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import io.holdfast.tests.sdk.TravelAgency.Trips;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Workflows whose process is killed again and again, and so is the coordinator: each step takes effect once. */
@Tag("nightly")
class WorkflowsIT {

    private static final int WORKFLOWS = Integer.getInteger("holdfast.workflows", 1_000);
    private static final int KILLS = Integer.getInteger("holdfast.kills", 20);
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    private static long number(Connection database, String sql) throws Exception {
        try (Statement statement = database.createStatement(); ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return row.getLong(1);
        }
    }

    private Process agency(String journal, String server) throws IOException {
        return JavaProcess.start(TravelAgency.class, directory.resolve("agency.txt"), journal, server);
    }

    /** Again until it is durable: the gid lets it begin once. */
    private static void start(Holdfast holdfast, Trips trips, int number) throws Exception {
        Eventually.holds("workflow " + number + " has begun", LIMIT, () -> {
            try {
                holdfast.saga().then(trips::book, number).gid("trip-" + number).start();
                return true;
            } catch (HoldfastException e) {
                return false;
            }
        });
    }

    @Test
    void eachStepTakesEffectOnce() throws Exception {
        Random random = new Random(5);
        try (WorkDirectory files = WorkDirectory.create();
                EmbeddedDatabase embedded = EmbeddedDatabase.start(files);
                ServerProcess server = ServerProcess.start(directory.resolve("data"), FreePort.choose());
                Connection database = DriverManager.getConnection(embedded.url("postgres"))) {
            server.awaitListening();
            try (Statement statement = database.createStatement()) {
                statement.execute("create table effects (workflow int, step int)");
            }
            int begun = 0;
            try (Holdfast holdfast = Holdfast.connect(Map.of("holdfast.server", server.url()))) {
                Trips trips = holdfast.branch(Trips.class);
                for (int life = 0; life <= KILLS; life++) {
                    Process agency = agency(embedded.url("postgres"), server.url());
                    long before = number(database, "select count(*) from effects");
                    int first = begun;
                    begun = WORKFLOWS * (life + 1) / (KILLS + 1);
                    for (int number = first; number < begun; number++) {
                        start(holdfast, trips, number);
                    }
                    long killed = before + 1 + random.nextInt(Math.max(1, (begun - first) * TravelAgency.STEPS / 2));
                    Eventually.holds(killed + " effects", LIMIT,
                            () -> number(database, "select count(*) from effects") >= killed);
                    if (life < KILLS) {
                        server.sigkill();
                        Eventually.pass(random.nextInt(20));
                        agency.destroyForcibly().waitFor();
                        server.startAgain();
                        server.awaitListening();
                    }
                }
            }
            Eventually.holds("every workflow has ended", LIMIT, () -> number(database, "select count(*) from"
                    + " holdfast_fence_steps where step = 0 and state in ('ended', 'cancelled')") == WORKFLOWS);
            int refused = (WORKFLOWS + 9) / 10;
            assertThat(number(database, "select count(*) from (select 1 from effects group by workflow, step"
                    + " having count(*) > 1) twice")).as("effects that happened twice").isZero();
            assertThat(number(database, "select count(*) from effects where step > 0")).as("steps")
                    .isEqualTo((long) WORKFLOWS * TravelAgency.STEPS);
            assertThat(number(database, "select count(*) from effects where step <= 0 and workflow % 10 = 0"))
                    .as("steps taken back").isEqualTo((long) refused * (TravelAgency.STEPS + 1));
            assertThat(number(database, "select count(*) from effects where step <= 0"))
                    .isEqualTo((long) refused * (TravelAgency.STEPS + 1));
            System.out.println("WORKFLOWS: " + WORKFLOWS + " of " + TravelAgency.STEPS + " steps, " + refused
                    + " taken back; server and agency killed " + KILLS + " times each");
        }
    }
}
