package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.protocol.AtTables;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Reference;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/** Keeps an insertion outside global transactions from reporting an undecided row as its duplicate. Thread-safe. */
final class OutsideInsertions {

    /** PostgreSQL can defer a constraint until the commit. Each set is confined like its connection. */
    private static final Map<Connection, Set<Reference>> UNCOMMITTED = Collections.synchronizedMap(new WeakHashMap<>());

    private OutsideInsertions() {
    }

    static Completion follow(Call insertion, Connection connection, Collection<Reference> tables) throws SQLException {
        if (Driver.of(insertion.type()) == Driver.POSTGRESQL && !connection.getAutoCommit()) {
            UNCOMMITTED.computeIfAbsent(connection, key -> new HashSet<>()).addAll(tables);
        }
        return () -> checkViolation(insertion.failure(), tables);
    }

    static void afterEnd(Connection connection, @Nullable Throwable failure) throws SQLException {
        Set<Reference> tables = UNCOMMITTED.remove(connection);
        if (tables != null) {
            checkViolation(failure, tables);
        }
    }

    private static void checkViolation(@Nullable Throwable failure, Collection<Reference> tables) throws SQLException {
        if (!(failure instanceof SQLException)
                || !String.valueOf(((SQLException) failure).getSQLState()).startsWith("23")) {
            return;
        }
        for (Reference table : tables) {
            if (!TableAccess.isWaived(table.name) && !Waiver.SHARED_TABLES.lists(table.name)
                    && AtTables.conflictWith(table.database, table.name, Effect.NONE)) {
                // Without a cause, no framework presents this as a duplicate, which callers take for earlier success.
                SQLException refusal = OutsideStatements
                        .refusal("a constraint has rejected an insertion into the AT table " + table.name
                                + " outside a global transaction, but the conflicting row may be rolled back later."
                                + " Read that row with FOR UPDATE under @GlobalLock before you rely on it");
                refusal.addSuppressed(failure);
                throw refusal;
            }
        }
    }
}
