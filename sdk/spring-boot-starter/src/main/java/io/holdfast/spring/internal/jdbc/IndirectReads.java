package io.holdfast.spring.internal.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tells whether a query can read tables that it does not name, through a view or a stored routine. Belongs to one transaction. */
public final class IndirectReads {
    private final Connection connection;
    private @Nullable Set<String> views;

    public IndirectReads(Connection connection) {
        this.connection = connection;
    }

    public boolean arePossibleIn(String sql) {
        try {
            return sql.stripLeading().startsWith("{")
                    || WritingFunctions.mayBeCalledBy(sql) && SqlText.mayFollowOwnQuery(sql)
                            && (!Collections.disjoint(views(), SqlText.words(sql))
                                    || WritingFunctions.isAnyRoutine(WritingFunctions.callsIn(sql), connection));
        } catch (SQLException unknown) {
            return true;
        }
    }

    private Set<String> views() throws SQLException {
        if (views == null) {
            Set<String> names = new HashSet<>();
            try (ResultSet found = connection.getMetaData().getTables(connection.getCatalog(), null, "%",
                    new String[]{"VIEW", "SYNONYM"})) {
                while (found.next()) {
                    names.add(found.getString("TABLE_NAME").toLowerCase(Locale.ROOT));
                }
            }
            views = names;
        }
        return views;
    }
}
