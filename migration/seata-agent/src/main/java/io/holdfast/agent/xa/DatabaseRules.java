package io.holdfast.agent.xa;

import io.holdfast.agent.sql.Tokens;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the work that one kind of database lets escape from an XA branch without an error. */
interface DatabaseRules {

    /** For other databases, which the server does not admit by default. */
    DatabaseRules NONE = sql -> null;

    /** Returns the reason to refuse a statement, if any. */
    @Nullable
    String objectionTo(String sql) throws SQLException;

    /** Whether auto-commit statements keep their meaning within one transaction. */
    default boolean canShareBranch() {
        return true;
    }

    /** Changes the settings that a branch needs before it starts. Returns the reason to refuse that branch, if any. */
    default @Nullable String prepareSession() throws SQLException {
        return null;
    }

    /** Applies the settings of the connection that its driver omits in a branch. */
    default void afterStart() throws SQLException {
    }

    /** Lets another connection of the pool complete the branch. */
    default void beforePrepare() throws SQLException {
    }

    default boolean keepsPreparedBranch() {
        return false;
    }

    default boolean hasIrreversibleWrites() {
        return false;
    }

    /** @throws SQLException if a prepare would succeed without the work or the locks of the branch */
    default void requireIntact() throws SQLException {
    }

    /** Makes a statement behave as in auto-commit mode, although its driver sees a transaction. */
    default void prepareAutoCommit(Statement statement) throws SQLException {
    }

    static @Nullable String objectionToEnd(List<Tokens> statements) {
        return statements.stream().anyMatch(sql -> sql.is(0, "commit", "end", "abort")
                || sql.is(0, "prepare") && sql.is(1, "transaction")
                || sql.is(0, "rollback") && !sql.contains("to"))
                        ? "an SQL statement would end the transaction of an XA branch. Use the methods of the connection"
                        : null;
    }
}
