package io.holdfast.agent.xa;

import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Queries;
import io.holdfast.agent.sql.Tokens;
import io.holdfast.agent.sql.Views;
import io.holdfast.agent.table.StorageEngines;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** MariaDB and MySQL refuse DDL and commits within a branch, but accept writes to engines without transactions. */
final class MysqlRules implements DatabaseRules {

    private static final int NO_SAVEPOINTS = 1178;
    private static final int INCOMPLETE_ROLLBACK = 1196;
    private static final int MISSING_PRIVILEGE = 1227;
    /** One entry for each data source. */
    private static final Map<String, Boolean> CAN_DETACH = new ConcurrentHashMap<>();

    private final Connection connection;
    private final String resourceId;

    MysqlRules(Connection connection, String resourceId) {
        this.connection = connection;
        this.resourceId = resourceId;
    }

    @Override
    public @Nullable String objectionTo(String sql) throws SQLException {
        List<Tokens> statements = Tokens.split(sql, false);
        if (statements.stream().anyMatch(SharedLocks::areTakenBy)) {
            return "the shared locks of LOCK IN SHARE MODE, and of a join or query within a write, can end before the global commit."
                    + " Use FOR UPDATE in each query block";
        }
        for (Tokens statement : statements) {
            if (statement.is(0, "call", "execute")
                    || Effect.of(statement) != Effect.NONE && !Views.namedIn(statement, connection).isEmpty()) {
                return "a view or procedure can hide shared locks, which end before the global commit. Lock and write base tables directly";
            }
            // An outdated result only defers the refusal to hasIrreversibleWrites.
            String objection = Effect.of(statement) == Effect.WRITE
                    ? StorageEngines.objectionTo(statement, connection, "an XA branch", table -> false)
                    : null;
            if (objection != null) {
                return objection;
            }
        }
        return DatabaseRules.objectionToEnd(statements);
    }

    @Override
    public void requireIntact() throws SQLException {
        if (connection.getTransactionIsolation() == Connection.TRANSACTION_SERIALIZABLE) {
            throw new SQLException("the locks of SERIALIZABLE can end before the global commit. Use FOR UPDATE");
        }
    }

    /** MySQL releases the locks of a branch without changed rows when it detaches that branch, which it does by default at the prepare. */
    @Override
    public @Nullable String prepareSession() throws SQLException {
        Boolean canDetach = CAN_DETACH.get(resourceId);
        if (canDetach == null) {
            canDetach = !Queries.column(connection, "show variables like 'xa_detach_on_prepare'").isEmpty();
            CAN_DETACH.put(resourceId, canDetach);
        }
        if (!canDetach || Queries.column(connection, "select @@xa_detach_on_prepare").contains("0")) {
            return null;
        }
        try (Statement statement = connection.createStatement()) {
            statement.execute("set xa_detach_on_prepare = off");
            return null;
        } catch (SQLException e) {
            if (e.getErrorCode() != MISSING_PRIVILEGE) {
                throw e;
            }
            return "with xa_detach_on_prepare, MySQL releases the locks of a branch that has changed no row before the decision."
                    + " Run SET PERSIST xa_detach_on_prepare = OFF and reconnect, or grant SESSION_VARIABLES_ADMIN to this user";
        }
    }

    @Override
    public boolean keepsPreparedBranch() {
        return true;
    }

    /** Even an empty rollback warns of such writes in its transaction, including those of triggers, views and joins. */
    @Override
    public boolean hasIrreversibleWrites() {
        try (Statement statement = connection.createStatement()) {
            statement.execute("savepoint holdfast_agent");
            statement.execute("rollback to savepoint holdfast_agent");
            for (SQLWarning warning = statement.getWarnings(); warning != null; warning = warning.getNextWarning()) {
                if (warning.getErrorCode() == INCOMPLETE_ROLLBACK) {
                    return true;
                }
            }
            return false;
        } catch (SQLException e) {
            // After other errors, such as a deadlock or a lost connection, the branch cannot be prepared either.
            return e.getErrorCode() == NO_SAVEPOINTS;
        }
    }
}
