package io.holdfast.fence.internal;

import io.holdfast.fence.BranchCall;
import io.holdfast.fence.Dialect;
import java.lang.reflect.Field;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a local transaction of ShardingSphere-JDBC that has written to several databases. It commits them one after the other, so a
 * failure in between would leave the fence row without the business data, or the data without the row.
 */
public final class ShardedConnections {

    private static final String CONNECTION = "org.apache.shardingsphere.driver.jdbc.core.connection.ShardingSphereConnection";
    private static final String HINTS = "org.apache.shardingsphere.infra.hint.HintManager";
    private static final @Nullable Class<?> DRIVER = driver();
    /** MariaDB and MySQL: the characteristics of a transaction cannot change while it is in progress. */
    private static final int IN_PROGRESS = 1568;

    private ShardedConnections() {
    }

    public static boolean arePossible() {
        return DRIVER != null;
    }

    static boolean isUnknownTable(RuntimeException failure) {
        String type = failure.getClass().getName();
        return type.startsWith("org.apache.shardingsphere.") && type.endsWith(".TableNotFoundException");
    }

    public static boolean isSharded(Connection connection) throws SQLException {
        return DRIVER != null && connection.isWrapperFor(DRIVER);
    }

    /** Whether {@link #requireAtomic} would take a read on another shard for a write. */
    public static boolean countsReads(Connection connection) throws SQLException {
        return isSharded(connection) && DialectDetection.of(connection) == Dialect.MARIADB;
    }

    /** The isolation level of a transaction. ShardingSphere reports READ UNCOMMITTED until it has used a database. */
    public static int isolationOfShard(Connection transaction) throws SQLException {
        if (isSharded(transaction)) {
            try (Statement statement = transaction.createStatement()) {
                statement.execute("select 1");
            }
            Optional<Connection> physical = opened(transaction).stream().findFirst();
            if (physical.isPresent()) {
                return physical.get().getTransactionIsolation();
            }
        }
        return transaction.getTransactionIsolation();
    }

    /** The data source to which a hint of the calling thread sends every statement; empty for none. */
    public static String hintedShard(Connection connection) throws SQLException {
        if (!isSharded(connection)) {
            return "";
        }
        try {
            Object name = Class.forName(HINTS, true, ShardedConnections.class.getClassLoader())
                    .getMethod("getDataSourceName").invoke(null);
            return ((Optional<?>) name).map(String::valueOf).orElse("");
        } catch (NoSuchMethodException versionWithoutThisHint) {
            return "";
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the hints of ShardingSphere cannot be read", e);
        }
    }

    /**
     * @param subject names the transaction in an error message
     * @throws IllegalStateException if the commit of this transaction would not be atomic
     */
    static void requireAtomic(Connection transaction, String subject) throws SQLException {
        if (DRIVER == null || !isSharded(transaction)) {
            return;
        }
        Object driver = transaction.unwrap(DRIVER);
        List<String> written = new ArrayList<>();
        Collection<Map.Entry<String, Connection>> physical = localConnections(driver, subject);
        if (physical.size() > 1) {
            for (Map.Entry<String, Connection> entry : physical) {
                if (!isUnused(entry.getValue()) && mayHaveWritten(entry.getValue())) {
                    written.add(entry.getKey());
                }
            }
        }
        if (written.size() > 1) {
            throw new IllegalStateException(subject + " uses the databases " + written + ", which ShardingSphere"
                    + " commits separately, so a failure between the commits would lose or duplicate its"
                    + " effect. On MariaDB and MySQL this includes reads and statements sent to all shards"
                    + " (see sql-show). Keep the data and the fence table in one database, use"
                    + " ShardingSphere's XA transactions, or, except in a workflow, use the fence intent with"
                    + " idempotent methods. Read/write splitting requires transactionalReadQueryStrategy:"
                    + " PRIMARY. If a database is listed twice, set max-connections-size-per-query to 1");
        }
    }

    /**
     * A replica may lack what was just recorded, so a step would run twice or not be undone.
     *
     * @param connection in auto-commit mode; nothing is checked otherwise
     * @throws SQLException if a transaction reads the table in another database than that in which it locks it
     */
    static void requireReadsOnPrimary(Connection connection, String table) throws SQLException {
        if (!isSharded(connection) || !connection.getAutoCommit()) {
            return;
        }
        String query = "select gid from " + table + " where gid = '-'";
        connection.setAutoCommit(false);
        try (Statement locking = connection.createStatement(); Statement reading = connection.createStatement()) {
            locking.execute(query + " for update");
            long used = countUsed(connection);
            reading.execute(query);
            if (countUsed(connection) > used) {
                throw new SQLNonTransientException("ShardingSphere sends the reads of a transaction on " + table
                        + " to a replica, which may not have the latest commits. Set transactionalReadQueryStrategy:"
                        + " PRIMARY in the rule !READWRITE_SPLITTING");
            }
        } finally {
            connection.rollback();
            connection.setAutoCommit(true);
        }
    }

    private static long countUsed(Connection transaction) throws SQLException {
        return opened(transaction).stream().filter(physical -> !isUnused(physical)).count();
    }

    /** The connections that a transaction has used so far: itself, unless it is sharded. None in a distributed transaction. */
    static List<Connection> physical(Connection transaction, String subject) throws SQLException {
        return DRIVER != null && isSharded(transaction)
                ? localConnections(transaction.unwrap(DRIVER), subject).stream().map(Map.Entry::getValue)
                        .filter(physical -> !isUnused(physical)).toList()
                : List.of(transaction);
    }

    /** Whether a sharded transaction is no distributed one, whose prepare would find a rollback. */
    static boolean isLocal(Connection transaction) throws SQLException {
        try {
            return DRIVER != null && isLocalOf(call(transaction.unwrap(DRIVER), "getDatabaseConnectionManager"));
        } catch (ReflectiveOperationException unknownVersion) {
            return true;
        }
    }

    private static boolean isLocalOf(Object connections) throws ReflectiveOperationException {
        return (Boolean) call(call(connections, "getConnectionTransaction"), "isLocalTransaction");
    }

    /** Names the transaction of a call in an error message. */
    static String subject(BranchCall call) {
        return "the transaction of branch " + call.branchId();
    }

    /** By the names of their data sources; none in a distributed transaction. ShardingSphere has no public accessor for them. */
    private static Collection<Map.Entry<String, Connection>> localConnections(Object driver, String subject) {
        try {
            Object connections = call(driver, "getDatabaseConnectionManager");
            if (isRollbackOnly(connections)) {
                throw new IllegalStateException("a statement in " + subject + " failed, after which"
                        + " ShardingSphere rolls back instead of committing, even after a savepoint. Let the exception"
                        + " propagate, or avoid it with \"on conflict\"");
            }
            return isLocalOf(connections) ? cachedBy(connections) : List.of();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of ShardingSphere does not show which databases a transaction"
                    + " uses; allowed: 5.4 and 5.5, or the fence intent", e);
        }
    }

    /** As {@link #physical}, also after a failed statement and in a distributed transaction. */
    static List<Connection> opened(Connection transaction) throws SQLException {
        try {
            return DRIVER != null && !transaction.isClosed() && isSharded(transaction)
                    ? cachedBy(call(transaction.unwrap(DRIVER), "getDatabaseConnectionManager")).stream()
                            .map(Map.Entry::getValue).toList()
                    : List.of(transaction);
        } catch (ReflectiveOperationException unknownVersion) {
            return List.of(transaction);
        }
    }

    @SuppressWarnings("unchecked")
    private static Collection<Map.Entry<String, Connection>> cachedBy(Object connections)
            throws ReflectiveOperationException {
        Field cached = connections.getClass().getDeclaredField("cachedConnections");
        cached.setAccessible(true);
        return (Collection<Map.Entry<String, Connection>>) cached.getType().getMethod("entries")
                .invoke(cached.get(connections));
    }

    private static boolean isRollbackOnly(Object connections) throws ReflectiveOperationException {
        try {
            return (Boolean) call(call(call(connections, "getConnectionContext"), "getTransactionContext"),
                    "isExceptionOccur");
        } catch (NoSuchMethodException earlierVersion) {
            return (Boolean) call(call(connections, "getConnectionTransaction"), "isRollbackOnly");
        }
    }

    private static @Nullable Class<?> driver() {
        try {
            return Class.forName(CONNECTION, false, ShardedConnections.class.getClassLoader());
        } catch (ClassNotFoundException absent) {
            return null;
        }
    }

    private static Object call(Object target, String method) throws ReflectiveOperationException {
        return target.getClass().getMethod(method).invoke(target);
    }

    /** ShardingSphere takes any connection for metadata, also one to a standby, which refuses every serializable statement. */
    private static boolean isUnused(Connection physical) {
        return DriverState.of(physical) == DriverState.IDLE;
    }

    /** MariaDB and MySQL only tell whether a table was used. */
    private static boolean mayHaveWritten(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return switch (DialectDetection.of(connection)) {
                case POSTGRESQL -> hasValue(statement, "select txid_current_if_assigned()");
                case H2 -> hasValue(statement,
                        "select 1 from information_schema.sessions where session_id = session_id() and contains_uncommitted");
                case MARIADB -> statement.execute("set transaction read write");
            };
        } catch (SQLException e) {
            if (e.getErrorCode() == IN_PROGRESS) {
                return true;
            }
            throw e;
        }
    }

    private static boolean hasValue(Statement statement, String query) throws SQLException {
        try (ResultSet row = statement.executeQuery(query)) {
            return row.next() && row.getObject(1) != null;
        }
    }
}
