package io.holdfast.conformance.dtmcli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pub.dtm.client.DtmClient;

/** The client uses {@code holdfast route} as if it was dtm, while half of its transactions go to another engine. */
class RouteIT {

    private static final Pattern ROUTING = Pattern.compile("routing order-service at http://(127\\.0\\.0\\.1:\\d+)");
    private static final int EACH = 20;
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static String awaitLine(Process process, Path log, Pattern line) throws Exception {
        long end = System.nanoTime() + LIMIT_NANOS;
        while (true) {
            Matcher found = line.matcher(Files.readString(log));
            if (found.find()) {
                return found.group(1);
            }
            assertThat(process.isAlive() && System.nanoTime() < end).as(Files.readString(log)).isTrue();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
    }

    @Test
    void onlyTheAddressChanges(@TempDir Path directory, @TempDir Path place) throws Exception {
        DataSource journal = Postgres.createDatabase("journal");
        try (Scene old = Scene.start(directory, "moving");
                HoldfastProcess fresh = HoldfastProcess.start(place);
                DtmQueries queries = new DtmQueries(fresh);
                Connection connection = journal.getConnection();
                Statement statement = connection.createStatement()) {
            Path settings = Files.writeString(place.resolve("move.yaml"), """
                    service: order-service
                    journal: "%s"
                    old: {engine: "http://%s"}
                    new: {engine: "http://%s"}
                    """.formatted(connection.getMetaData().getURL() + "?user=postgres", old.server().address(),
                    fresh.address()));
            Path plan = place.resolve("plan.txt");
            HoldfastProcess.command(plan, "migrate", "plan", "-f", settings.toString()).waitFor();
            String said = Files.readString(plan);
            assertThat(said).contains("create table");
            statement.execute(said.substring(said.indexOf("create table"), said.lastIndexOf(");") + 2));
            statement.execute("insert into holdfast_rules (service, revision, document) values ('order-service', 1,"
                    + " '{\"rules\": [{\"upstream\": \"holdfast\", \"weight\": 50}]}')");

            Path log = place.resolve("route.txt");
            Process route = HoldfastProcess.command(log, "route", "--port", "0", "-f", settings.toString());
            try {
                DtmClient client = new DtmClient(awaitLine(route, log, ROUTING));
                String from = old.accounts().open("route-from", 1_000);
                String to = old.accounts().open("route-to", 0);
                int moved = 0;
                for (int i = 0; i < EACH; i++) {
                    String gid = client.tccGlobalTransaction(
                            TccFlow.of(old.participants(), new Transfer(from, -1), new Transfer(to, 1)));
                    boolean isNew = !queries.status(gid).isEmpty();
                    moved += isNew ? 1 : 0;
                    assertThat((isNew ? queries : old.queries()).finalStatus(gid)).isEqualTo("succeed");
                    assertThat((isNew ? old.queries() : queries).status(gid)).as("the other engine").isEmpty();
                }
                assertThat(moved).isBetween(1, EACH - 1);
                assertThat(old.accounts().of(from)).isEqualTo(new Accounts.Balance(1_000 - EACH, 0));
                assertThat(old.accounts().of(to)).isEqualTo(new Accounts.Balance(EACH, 0));
            } finally {
                route.destroyForcibly().waitFor();
            }
        }
    }
}
