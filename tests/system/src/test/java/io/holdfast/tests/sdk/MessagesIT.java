package io.holdfast.tests.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.FreePort;
import io.holdfast.examples.process.EmbeddedDatabase;
import io.holdfast.examples.process.WorkDirectory;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Messages of a shop that is killed again and again, and so is the coordinator: each committed order has one mail, and no other has one. */
@Tag("nightly")
class MessagesIT {

    private static final int MESSAGES = Integer.getInteger("holdfast.messages", 10_000);
    private static final int KILLS = Integer.getInteger("holdfast.kills", 10);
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

    private Process shop(String journal, String server, int life, int buyers) throws IOException {
        return JavaProcess.start(MailingShop.class, directory.resolve("shop.txt"), journal, server,
                Long.toString(life * 10_000_000L), Integer.toString(buyers));
    }

    @Test
    void eachCommittedOrderHasOneMail() throws Exception {
        Random random = new Random(3);
        try (WorkDirectory files = WorkDirectory.create();
                EmbeddedDatabase embedded = EmbeddedDatabase.start(files);
                ServerProcess server = ServerProcess.start(directory.resolve("data"), FreePort.choose());
                Connection database = DriverManager.getConnection(embedded.url("postgres"))) {
            server.awaitListening();
            try (Statement statement = database.createStatement()) {
                statement.execute("create table orders (id varchar(40) primary key);"
                        + " create table mails (id varchar(40) primary key); create table apologies (id varchar(40))");
            }
            for (int life = 0; life <= KILLS; life++) {
                long wanted = (long) MESSAGES * (life + 1) / (KILLS + 1);
                Process shop = shop(embedded.url("postgres"), server.url(), life, 8);
                Eventually.holds(wanted + " orders", LIMIT,
                        () -> number(database, "select count(*) from orders") >= wanted);
                if (life % 2 == 1) {
                    server.sigkill();
                    server.startAgain();
                    server.awaitListening();
                    Eventually.pass(random.nextInt(1_000));
                }
                shop.destroyForcibly().waitFor();
            }
            Process last = shop(embedded.url("postgres"), server.url(), KILLS + 1, 0);
            long orders = number(database, "select count(*) from orders");
            Eventually.holds("every order has its mail", LIMIT, () -> number(database,
                    "select count(*) from orders join mails using (id)") == orders);
            last.destroyForcibly().waitFor();
            assertThat(number(database, "select count(*) from mails")).as("mails of %s orders", orders)
                    .isEqualTo(orders);
            assertThat(number(database, "select count(*) from apologies")).isZero();
            assertThat(number(database, "select count(*) from holdfast_fence where state = 'tried'"))
                    .as("fence rows that are kept for ever").isZero();
            System.out.println("MESSAGES: orders=" + orders + " mails=" + orders + " kills=" + KILLS);
        }
    }
}
