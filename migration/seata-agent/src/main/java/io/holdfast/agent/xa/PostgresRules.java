package io.holdfast.agent.xa;

import io.holdfast.agent.setting.Waiver;

import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** PostgreSQL treats a branch as an ordinary transaction until its prepare. */
final class PostgresRules implements DatabaseRules {

    private final Connection connection;

    PostgresRules(Connection connection) {
        this.connection = connection;
    }

    @Override
    public @Nullable String objectionTo(String sql) throws SQLException {
        // Recent drivers do not pass this setting on to a branch.
        if (connection.isReadOnly()
                && Tokens.split(sql, true).stream().anyMatch(each -> Effect.of(each) == Effect.WRITE)) {
            return "a read-only connection cannot write";
        }
        return DatabaseRules.objectionToEnd(Tokens.split(sql, true));
    }

    /** A function can write within a query. */
    @Override
    public void afterStart() throws SQLException {
        if (connection.isReadOnly()) {
            try (Statement statement = connection.createStatement()) {
                statement.execute("set transaction read only");
            }
        }
    }

    /** The time, local settings and deferred constraints belong to the transaction. */
    @Override
    public boolean canShareBranch() {
        return Waiver.SHARED_XA_BRANCHES.isSet();
    }

    /** After an error, a query fails, whereas a prepare rolls back and succeeds. */
    @Override
    public void requireIntact() throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("select 1");
        }
    }

    /** With a cursor, the rows that nobody fetches would not be evaluated. */
    @Override
    public void prepareAutoCommit(Statement statement) throws SQLException {
        statement.setFetchSize(0);
    }
}
