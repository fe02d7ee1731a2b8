package io.holdfast.tests.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.examples.process.EmbeddedDatabase;
import io.holdfast.tests.process.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs a {@link MailingShop} and verifies its database. Not thread-safe. */
public final class MailOrders implements AutoCloseable {

    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final long NUMBERS_PER_START = 10_000_000;

    private final String url;
    private final Connection database;
    private final String servers;
    private final Path output;
    private int starts;
    private @Nullable Process shop;

    public MailOrders(EmbeddedDatabase embedded, List<String> servers, Path output) throws SQLException {
        this.url = embedded.url("postgres");
        this.database = DriverManager.getConnection(url);
        this.servers = String.join(",", servers);
        this.output = output;
        try (Statement statement = database.createStatement()) {
            statement.execute("create table orders (id varchar(40) primary key);"
                    + " create table mails (id varchar(40) primary key); create table apologies (id varchar(40))");
        }
    }

    /** Kills the shop if it runs, and starts another. */
    public void startShop(int buyers) throws IOException {
        killShop();
        shop = JavaProcess.start(MailingShop.class, output, url, servers, Long.toString(starts++ * NUMBERS_PER_START),
                Integer.toString(buyers));
    }

    public long orders() throws SQLException {
        return number("select count(*) from orders");
    }

    public long mails() throws SQLException {
        return number("select count(*) from mails");
    }

    /** Stops the buyers, and checks that each committed order has one mail and no other order has one. */
    public void verify() throws Exception {
        startShop(0);
        Eventually.holds("every order has its mail", LIMIT,
                () -> number("select count(*) from orders join mails using (id)") == orders());
        killShop();
        assertThat(mails()).as("mails").isEqualTo(orders());
        assertThat(number("select count(*) from apologies")).isZero();
        assertThat(number("select count(*) from holdfast_fence where state = 'tried'"))
                .as("fence rows that are kept for ever").isZero();
    }

    private long number(String sql) throws SQLException {
        try (Statement statement = database.createStatement(); ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return row.getLong(1);
        }
    }

    private void killShop() {
        if (shop != null) {
            shop.destroyForcibly().onExit().join();
        }
    }

    @Override
    public void close() throws SQLException {
        killShop();
        database.close();
    }
}
