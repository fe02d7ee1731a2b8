package io.holdfast.tests.generated;

import io.holdfast.tests.process.Eventually;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Real errors of the database, provoked on the connection of a business method. */
final class SqlTrouble {

    static final List<String> SCHEMA = List.of("create table contended (id bigint primary key)",
            "insert into contended values (0)", "create table scratch (id int)");

    /** More than a business method writes, so that InnoDB rolls back the method and not its rival. */
    private static final int RIVAL_ROWS = 50;
    private static final long RIVAL_HEAD_START_MILLIS = 10;
    private static final AtomicLong NEXT_KEY = new AtomicLong(1);

    private final Databases databases;

    SqlTrouble(Databases databases) {
        this.databases = databases;
    }

    static void catchDuplicateKey(Connection connection) {
        try {
            Databases.execute(connection, "insert into contended values (0)");
        } catch (SQLException expected) {
            // The application thinks that once is enough.
        }
    }

    static void rollBack(Connection connection) throws SQLException {
        Databases.execute(connection, "rollback");
    }

    static void commitImplicitly(Connection connection) throws SQLException {
        Databases.execute(connection, "create table if not exists scratch (id int)");
    }

    /** Takes two keys in the opposite order to a rival transaction, and catches the error. */
    void catchDeadlock(Connection connection) throws SQLException {
        long mine = NEXT_KEY.getAndAdd(RIVAL_ROWS + 1);
        Databases.execute(connection, insert(mine, 1));
        try (Connection rival = databases.connect(connection.getCatalog())) {
            Databases.execute(rival, databases.dbms().outlastDeadlocks());
            rival.setAutoCommit(false);
            Databases.execute(rival, insert(mine + 1, RIVAL_ROWS));
            CountDownLatch ended = new CountDownLatch(1);
            Thread.startVirtualThread(() -> {
                try {
                    insertOrGiveUp(rival, mine);
                    rival.rollback();
                } catch (SQLException expected) {
                    // Closing the connection ends its transaction.
                } finally {
                    ended.countDown();
                }
            });
            Eventually.pass(RIVAL_HEAD_START_MILLIS);
            insertOrGiveUp(connection, mine + 1);
            ended.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException("interrupted", e);
        }
    }

    private static void insertOrGiveUp(Connection connection, long key) {
        try (Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(1);
            statement.execute(insert(key, 1));
        } catch (SQLException expected) {
            // The victim of the deadlock.
        }
    }

    private static String insert(long firstKey, int rows) {
        return LongStream.range(firstKey, firstKey + rows).mapToObj(key -> "(" + key + ")")
                .collect(Collectors.joining(", ", "insert into contended values ", ""));
    }

    /** Ends the session from outside. Its owner notices at its next statement. */
    void kill(Connection connection) throws SQLException {
        String session = Databases.query(connection, databases.dbms().sessionId()).getFirst();
        try (Connection operator = databases.connect(Databases.NAMES.getFirst())) {
            Databases.execute(operator, databases.dbms().kill(session));
        }
    }
}
