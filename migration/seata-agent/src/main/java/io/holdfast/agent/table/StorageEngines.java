package io.holdfast.agent.table;

import io.holdfast.agent.sql.Queries;
import io.holdfast.agent.sql.Reference;
import io.holdfast.agent.sql.StoredDefinitions;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the writes that MariaDB and MySQL accept in a transaction, but cannot roll back. Thread-safe. */
public final class StorageEngines {

    private static final int MAX_TABLES = 10_000;
    private static final Set<List<Object>> TRANSACTIONAL = ConcurrentHashMap.newKeySet();

    private StorageEngines() {
    }

    /** Null unless a write can change a table with an engine such as MyISAM, also through a view, trigger or routine. */
    public static @Nullable String objectionTo(Tokens write, Connection connection, String work,
            Predicate<String> isExempt) throws SQLException {
        for (Reference table : StoredDefinitions.targetsOf(write, connection)) {
            List<Object> key = Arrays.asList(table.database, table.subject());
            if (TRANSACTIONAL.contains(key) || isExempt.test(table.subject())) {
                continue;
            }
            List<String> engine = Queries.column(connection, "select engine from information_schema.tables"
                    + " join information_schema.engines using (engine)"
                    + " where lower(table_schema) = lower(?) and lower(table_name) = ? and xa <> 'YES'",
                    table.database.name, table.subject());
            if (!engine.isEmpty()) {
                return "the table " + table.subject() + " has the engine " + engine.get(0) + ", which cannot roll back "
                        + work + ". Convert it to InnoDB";
            }
            if (TRANSACTIONAL.size() >= MAX_TABLES) {
                TRANSACTIONAL.clear();
            }
            TRANSACTIONAL.add(key);
        }
        return null;
    }
}
