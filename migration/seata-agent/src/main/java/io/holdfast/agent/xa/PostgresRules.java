package io.holdfast.agent.xa;

import io.holdfast.agent.setting.Waiver;

import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** PostgreSQL treats a branch as an ordinary transaction until its prepare. */
final class PostgresRules implements DatabaseRules {

    private final Connection connection;
    /** The argument of {@code SET ROLE} that restores the role of the pool. Null until a statement may change that. */
    private @Nullable String poolRole;

    PostgresRules(Connection connection) {
        this.connection = connection;
    }

    @Override
    public @Nullable String objectionTo(String sql) throws SQLException {
        List<Tokens> statements = Tokens.split(sql, true);
        // Recent drivers do not pass this setting on to a branch.
        if (connection.isReadOnly() && statements.stream().anyMatch(each -> Effect.of(each) == Effect.WRITE)) {
            return "a read-only connection cannot write";
        }
        if (poolRole == null && statements.stream().anyMatch(PostgresRules::mayChangeRole)) {
            poolRole = readRole();
        }
        return DatabaseRules.objectionToEnd(statements);
    }

    private static boolean mayChangeRole(Tokens sql) {
        return sql.is(0, "set", "reset") && sql.mentions("role") || sql.contains("set_config", "(");
    }

    private String readRole() throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet role = statement.executeQuery("select case current_setting('role') when 'none' then 'none'"
                        + " else quote_ident(current_setting('role')) end")) {
            role.next();
            return role.getString(1);
        }
    }

    /** Only the role that has prepared a branch can complete it. Deferred triggers still run with the role of the application. */
    @Override
    public void beforePrepare() throws SQLException {
        if (poolRole != null) {
            try (Statement statement = connection.createStatement()) {
                statement.execute("set constraints all immediate; set local role " + poolRole);
            }
        }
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
