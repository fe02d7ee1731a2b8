package io.holdfast.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.journal.JournalException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Databases that hang, lose deadlocks and change to winter time. */
@ParameterizedClass
@EnumSource
class DatabaseIT {

    private final Journals journals;
    private HikariDataSource pool;

    DatabaseIT(Journals journals) {
        this.journals = journals;
    }

    @BeforeEach
    void open() {
        pool = journals.pool("TRANSACTION_READ_COMMITTED");
    }

    @AfterEach
    void close() {
        pool.close();
    }

    private static String query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement(); ResultSet row = statement.executeQuery(sql)) {
            return row.next() ? row.getString(1) : "no row";
        }
    }

    @Test
    @Tag("extended")
    void aStatementThatHangsKeepsNoConnection() throws SQLException {
        String hang = journals == Journals.POSTGRESQL ? "select pg_sleep(60)" : "select sleep(60)";
        try (Database database = new Database(pool)) {
            for (int i = 1; i < pool.getMaximumPoolSize(); i++) {
                pool.getConnection();
            }
            assertThatThrownBy(() -> database.run(connection -> query(connection, hang)))
                    .isInstanceOf(JournalException.class).hasMessageContaining("2000 ms");
            assertThat(database.<String>run(connection -> query(connection, "select 'free'"))).isEqualTo("free");
        }
    }

    /** A host that has gone does not answer a request to cancel either. */
    @Test
    @Tag("extended")
    void aConnectionWithoutAnAnswerIsClosed() throws InterruptedException {
        CountDownLatch closed = new CountDownLatch(1);
        DataSource silent = (DataSource) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[]{DataSource.class}, (proxy, method, arguments) -> {
                    Connection connection = pool.getConnection();
                    return Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{Connection.class},
                            (same, called, given) -> {
                                if (called.getName().equals("abort")) {
                                    closed.countDown();
                                }
                                return called.invoke(connection, given);
                            });
                });
        try (Database database = new Database(silent)) {
            assertThatThrownBy(() -> database.within(Duration.ofMillis(50), connection -> {
                while (closed.getCount() != 0) {
                    Thread.onSpinWait();
                }
                return "";
            })).isInstanceOf(JournalException.class);
            assertThat(closed.await(10, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void whatLosesADeadlockIsDoneAgain() {
        AtomicInteger times = new AtomicInteger();
        try (Database database = new Database(pool)) {
            assertThat(database.<Integer>run(connection -> {
                if (times.incrementAndGet() < 3) {
                    throw new SQLException("deadlock", times.get() == 1 ? "40001" : "40P01");
                }
                return times.get();
            })).isEqualTo(3);
        }
    }

    /** The hour after the change has the wall-clock times of the hour before. */
    @Test
    void theClockDoesNotJumpWhenSummerTimeEnds() {
        assumeTrue(journals != Journals.POSTGRESQL, "its clock has no time zone");
        long secondHalfPastTwo = 1_761_442_200;
        try (Database database = new Database(pool)) {
            String now = database.run(connection -> {
                for (String sql : new String[]{
                        "replace into mysql.time_zone values (9001, 'N')",
                        "replace into mysql.time_zone_name values ('Test/Autumn', 9001)",
                        "replace into mysql.time_zone_transition_type values (9001, 0, 7200, 1, 'CEST'), (9001, 1, 3600, 0, 'CET')",
                        "replace into mysql.time_zone_transition values (9001, 1743296400, 0), (9001, 1761440400, 1)",
                        "set time_zone = 'Test/Autumn', timestamp = " + secondHalfPastTwo}) {
                    try (Statement statement = connection.createStatement()) {
                        statement.execute(sql);
                    }
                }
                try {
                    return query(connection, "select cast(" + database.now() + " as signed)");
                } finally {
                    try (Statement statement = connection.createStatement()) {
                        statement.execute("set time_zone = 'SYSTEM', timestamp = default");
                    }
                }
            });
            assertThat(now).isEqualTo(secondHalfPastTwo + "000");
        }
    }
}
