package io.holdfast.agent.table;

import io.holdfast.agent.sql.Queries;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the writes that MariaDB and MySQL accept in a transaction, but cannot roll back. Thread-safe. */
public final class StorageEngines {

    private static final String NAME = "(`[^`]++`|[\\p{L}\\w$]++)";
    private static final Pattern TARGET = Pattern.compile("(?:\\s|/\\*.*?\\*/)*+(?:insert|replace|update|delete)\\s++"
            + "(?:(?:low_priority|high_priority|delayed|quick|ignore|into|from)\\s++)*+(?:" + NAME + "\\.)?" + NAME,
            Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    private static final int MAX_TABLES = 10_000;
    private static final Set<List<String>> TRANSACTIONAL = ConcurrentHashMap.newKeySet();

    private StorageEngines() {
    }

    /** Null unless the first table of a write has an engine such as MyISAM. */
    public static @Nullable String objectionTo(String sql, Connection connection, String work) throws SQLException {
        Matcher target = TARGET.matcher(sql);
        if (!target.lookingAt()) {
            return null;
        }
        String schema = target.group(1) == null ? connection.getCatalog() : target.group(1).replace("`", "");
        String table = target.group(2).replace("`", "");
        List<String> key = Arrays.asList(connection.getMetaData().getURL(), schema, table);
        if (TRANSACTIONAL.contains(key)) {
            return null;
        }
        List<String> engine = Queries.column(connection, "select engine from information_schema.tables"
                + " join information_schema.engines using (engine) where table_schema = ? and table_name = ? and xa <> 'YES'",
                schema, table);
        if (!engine.isEmpty()) {
            return "the table " + table + " has the engine " + engine.get(0) + ", which cannot roll back " + work
                    + ". Convert it to InnoDB";
        }
        if (TRANSACTIONAL.size() >= MAX_TABLES) {
            TRANSACTIONAL.clear();
        }
        TRANSACTIONAL.add(key);
        return null;
    }
}
