package io.holdfast.agent.table;

import io.holdfast.agent.sql.RecentVerdicts;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;

/** A cache of {@link Catalog#uniqueKeys}. Thread-safe. */
public final class UniqueKeys {

    private static final RecentVerdicts<List<List<String>>> KEYS = new RecentVerdicts<>();

    private UniqueKeys() {
    }

    public static List<List<String>> of(String tableInSql, Connection connection, boolean isPostgres)
            throws SQLException {
        return KEYS.get(Arrays.asList(connection.getMetaData().getURL(), tableInSql),
                () -> Catalog.of(connection, isPostgres).uniqueKeys(tableInSql));
    }
}
