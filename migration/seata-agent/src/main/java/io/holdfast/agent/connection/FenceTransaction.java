package io.holdfast.agent.connection;

import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.ProcedureBodies;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Keeps a fenced method from ending the local transaction of its fence. A fence writes its row first, so an early commit records work that can
 * still fail, and an early rollback leaves later writes without their row. Confined to its thread.
 */
final class FenceTransaction {

    private enum State {
        OPEN, COMPLETING, COMMITTING, ROLLING_BACK, LOST
    }

    private final String owner;
    private State state = State.OPEN;

    /** @param owner names the fenced method in messages */
    FenceTransaction(String owner) {
        this.owner = owner;
    }

    /** Spring is about to end it for the fence. */
    void complete() {
        if (state != State.COMMITTING && state != State.ROLLING_BACK) {
            state = State.COMPLETING;
        }
    }

    boolean hasRequestedCommit() {
        return state == State.COMMITTING;
    }

    /** A rollback proceeds, because a pool would otherwise reuse the open transaction. */
    void beforeEnd(Connection connection, boolean commits) throws SQLException {
        if (state == State.COMPLETING) {
            state = commits ? State.COMMITTING : State.ROLLING_BACK;
        }
        if (state != State.OPEN) {
            return;
        }
        state = State.LOST;
        SQLException refusal = refuseEnd();
        if (commits) {
            connection.rollback();
            throw refusal;
        }
    }

    /** For a rollback that a framework skips within a Spring transaction. Returns why the fence must then not commit. */
    Optional<String> ignoreRollback() {
        return state == State.OPEN
                ? Optional.of(
                        owner + " has rolled back a MyBatis session, or closed it without a commit,"
                                + " but its fence would keep the writes. Throw instead")
                : Optional.empty();
    }

    void check(Connection connection, Tokens sql, Effect effect, boolean isPostgres) throws SQLException {
        if (effect == Effect.END && !(sql.is(0, "rollback") && sql.contains("to"))
                || effect == Effect.WRITE && state == State.LOST) {
            throw refuseEnd();
        }
        if (!isPostgres && (effect == Effect.WRITE && mayCommit(sql) || sql.is(0, "reset")
                || sql.is(0, "set") && sql.is(1, "password", "default"))) {
            throw new SQLException(Veto.refuse("a statement of " + owner
                    + " may commit its fence early. Run DDL and LOCK TABLES elsewhere,"
                    + " and list a procedure that never begins or ends a transaction in "
                    + Waiver.PROCEDURES.property()));
        }
        if (!isPostgres && isCall(sql)
                && Scope.INTERNAL.inspect(() -> ProcedureBodies.endTransaction(sql, connection))) {
            throw new SQLException(Veto.refuse(owner + " calls a procedure that begins or ends a transaction, although "
                    + Waiver.PROCEDURES.property()
                    + " lists it. Remove those statements and any DDL, and let its handlers RESIGNAL"));
        }
    }

    static boolean isCall(Tokens sql) {
        return sql.is(sql.is(0, "{") ? 1 : 0, "call");
    }

    private static boolean mayCommit(Tokens sql) {
        int start = sql.is(0, "{") ? 1 : 0;
        if (isCall(sql)) {
            int name = start + (sql.is(start + 2, ".") ? 3 : 1);
            return !sql.isName(name) || !Waiver.PROCEDURES.lists(sql.name(name));
        }
        // A leading parameter receives the result of a function.
        return !sql.is(start, "insert", "update", "delete", "replace", "with", "select", "do", "?")
                && !(sql.is(0, "create", "drop") && sql.is(1, "temporary") && sql.is(2, "table"));
    }

    private SQLException refuseEnd() {
        return new SQLException(Veto
                .refuse(owner + " ends the local transaction of its fence. Return or throw instead"));
    }
}
