package io.holdfast.agent.table;

import io.holdfast.agent.hook.Members;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The client undoes the rows of one statement in the order in which it has read them. A unique or foreign key between these rows can demand another order,
 * which this class finds by trial. Confined to its thread.
 */
final class UndoOrder {

    private final Object executor;
    private final Session session;
    private final Object records;
    private final Savepoint start;

    /** Call this once the rows are validated and locked. */
    UndoOrder(Object executor, Session session) throws SQLException {
        this.executor = executor;
        this.session = session;
        records = Members.get(executor, "getUndoRows");
        start = session.connection.setSavepoint();
    }

    static boolean matters(Object executor) {
        return (Integer) Members.get(Members.get(executor, "getUndoRows"), "size") > 1;
    }

    static boolean isViolation(@Nullable Throwable failure) {
        return failure instanceof SQLException
                && String.valueOf(((SQLException) failure).getSQLState()).startsWith("23");
    }

    /** Discards the client's attempt, and returns whether all rows are undone. */
    boolean retry() throws SQLException {
        session.connection.rollback(start);
        List<Object> pending = new ArrayList<>((List<?>) Members.get(records, "getRows"));
        try (PreparedStatement undo = session.connection
                .prepareStatement((String) Members.get(executor, "buildUndoSQL"))) {
            while (!pending.isEmpty()) {
                Collections.reverse(pending);
                List<Object> rejected = new ArrayList<>();
                for (Object row : pending) {
                    if (!tryUndo(undo, row)) {
                        rejected.add(row);
                    }
                }
                if (rejected.size() == pending.size()) {
                    return false;
                }
                pending = rejected;
            }
        }
        return true;
    }

    private boolean tryUndo(PreparedStatement undo, Object row) throws SQLException {
        Members.call(executor, "undoPrepare", undo, new ArrayList<>((List<?>) Members.get(row, "nonPrimaryKeys")),
                Members.get(executor, "getOrderedPkList", records, row, Members.get(session.dataSource, "getDbType")));
        Savepoint before = session.connection.setSavepoint();
        boolean isUndone = true;
        try {
            undo.executeUpdate();
        } catch (SQLException e) {
            if (!isViolation(e)) {
                throw e;
            }
            session.connection.rollback(before);
            isUndone = false;
        }
        session.connection.releaseSavepoint(before);
        return isUndone;
    }
}
