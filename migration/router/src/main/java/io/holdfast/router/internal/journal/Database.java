package io.holdfast.router.internal.journal;

import io.holdfast.router.journal.JournalException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The database of the journal. Nobody waits longer than two seconds for it, whatever its driver and its pool do. Thread-safe. */
public final class Database implements AutoCloseable {

    /** How long a request waits for the journal. */
    public static final Duration PATIENCE = Duration.ofSeconds(2);

    private static final int MOST_WAITING = 1_000;
    private static final int IDLE_SECONDS = 30;

    private final DataSource pool;
    private final Dialect dialect;
    private final ExecutorService threads = new ThreadPoolExecutor(0, MOST_WAITING, IDLE_SECONDS, TimeUnit.SECONDS,
            new SynchronousQueue<>(), work -> {
                Thread thread = new Thread(work, "holdfast-journal");
                thread.setDaemon(true);
                return thread;
            });

    /** Something that is done with a connection. */
    public interface Work<T extends @Nullable Object> {
        T with(Connection connection) throws SQLException;
    }

    /**
     * Uses a pool that no other part of the application uses: a shared one runs dry where orders are placed within a database transaction.
     *
     * @throws JournalException if it does not answer, or its connections are not as needed; the message says what to set
     */
    public Database(DataSource pool) {
        this.pool = pool;
        this.dialect = within(PATIENCE.multipliedBy(5), connection -> {
            requireReadCommitted(connection);
            return Dialect.of(connection);
        });
    }

    private static void requireReadCommitted(Connection connection) throws SQLException {
        if (!connection.getAutoCommit()) {
            throw new SQLException("the journal's connection pool has auto-commit disabled; allowed: enabled");
        }
        int isolation = connection.getTransactionIsolation();
        if (isolation != Connection.TRANSACTION_READ_COMMITTED) {
            throw new SQLException("the journal's connection pool uses isolation level " + isolation
                    + "; allowed: READ COMMITTED (HikariCP: setTransactionIsolation(\"TRANSACTION_READ_COMMITTED\"))");
        }
    }

    Dialect dialect() {
        return dialect;
    }

    /** The expression for the present time of the database, in milliseconds. */
    public String now() {
        return dialect.now;
    }

    /** The statements that create the tables in this database. */
    public List<String> createTableSql() {
        return dialect.tables();
    }

    /** The statement that creates the table of {@code holdfast migrate takeover} if it is missing. */
    public String createTakeoversSql() {
        return dialect.takeovers();
    }

    /** Does something with a connection, for two seconds at most. */
    public <T extends @Nullable Object> T run(Work<T> work) {
        return within(PATIENCE, work);
    }

    /**
     * Does something with a connection. What loses a deadlock is done again.
     *
     * @throws JournalException if it fails or takes longer; it may have been done then
     */
    public <T extends @Nullable Object> T within(Duration limit, Work<T> work) {
        Use<T> use = new Use<>(pool, work);
        Future<T> result;
        try {
            result = threads.submit(use);
        } catch (RejectedExecutionException e) {
            throw new JournalException(MOST_WAITING + " requests are already waiting for the journal, or it is closed",
                    e);
        }
        try {
            return result.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            result.cancel(true);
            use.breakOff(threads);
            throw new JournalException("the journal did not respond within " + limit.toMillis() + " ms", e);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new JournalException("journal access failed: " + cause.getMessage(), cause);
        } catch (InterruptedException e) {
            result.cancel(true);
            use.breakOff(threads);
            Thread.currentThread().interrupt();
            throw new JournalException("interrupted while waiting for the journal", e);
        }
    }

    /** Ends its threads. The pool belongs to its owner. */
    @Override
    public void close() {
        threads.shutdown();
    }
}
