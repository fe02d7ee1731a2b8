package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.sql.Tokens;
import io.holdfast.agent.statement.Assignments;
import io.holdfast.agent.table.ForeignKey;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Locks the rows that an XA write on MariaDB or MySQL references. InnoDB releases the shared lock of a foreign key at the prepare, before
 * the child is visible. Confined to its thread.
 */
final class ParentLocks {

    private final Connection connection;
    private final TableAccess access;
    /** The locks of the parents that did not exist before the write. */
    private final List<Completion> deferred = new ArrayList<>();

    ParentLocks(Connection connection, TableAccess access) {
        this.connection = connection;
        this.access = access;
    }

    /**
     * After the write, two transactions would each hold the shared lock and wait for the other.
     *
     * @param text null if the statement was sent together with others
     */
    void acquire(String table, Tokens write, @Nullable String text, List<Map<Integer, Object>> parameterSets)
            throws SQLException {
        for (ForeignKey key : ForeignKey.allOf(table, connection)) {
            if (key.mayBeSetBy(write) && !access.isCovered(key.parent)) {
                Assignments assignments = Optional.ofNullable(text).flatMap(Assignments::of)
                        .orElseThrow(() -> refusal(key));
                if (key.schema
                        .equalsIgnoreCase(assignments.schema == null ? connection.getCatalog() : assignments.schema)) {
                    acquire(key, assignments.referencesOf(key, parameterSets).orElseThrow(() -> refusal(key)));
                }
            }
        }
    }

    private void acquire(ForeignKey key, Set<List<Object>> references) throws SQLException {
        for (List<Object> values : references) {
            if (!values.stream().allMatch(ParentLocks::canBindAgain)) {
                throw refusal(key);
            }
            if (!key.lockParent(values, connection)) {
                deferred.add(() -> {
                    if (!key.lockParent(values, connection)) {
                        throw refusal(key);
                    }
                });
            }
        }
    }

    /** For a write that has succeeded. The same statement or another transaction may have inserted a parent meanwhile. */
    void complete() throws Exception {
        Completion leave = Scope.INTERNAL.enter();
        try {
            for (Completion lock : deferred) {
                lock.run();
            }
        } finally {
            leave.run();
        }
    }

    private static boolean canBindAgain(Object value) {
        return value instanceof String || value instanceof Number || value instanceof Boolean || value instanceof byte[]
                || value instanceof UUID || value instanceof Temporal || value instanceof Date;
    }

    private SQLException refusal(ForeignKey key) {
        return access.refuse(key.parent, "is referenced under a lock that ends at the prepare",
                "In one INSERT or UPDATE, give each column of the foreign key " + key.columns
                        + " as a constant or parameter, exactly as it is stored");
    }
}
