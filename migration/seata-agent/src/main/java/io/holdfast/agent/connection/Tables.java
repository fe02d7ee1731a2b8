package io.holdfast.agent.connection;

import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Finds the tables of a statement, and keeps those of AT branches apart from those of actions. Thread-safe. */
final class Tables {

    private static final int MAX_OWNERS = 100_000;
    private static final Map<String, Participation> OWNERS = new ConcurrentHashMap<>();

    private Tables() {
    }

    static boolean areUnmanaged(Tokens sql) {
        List<String> tables = of(sql);
        return !tables.isEmpty() && tables.stream().allMatch(Waiver.UNMANAGED_TABLES::lists);
    }

    /** Excludes the queries of drivers. */
    static boolean isBusinessQuery(Tokens sql) {
        return sql.is(0, "select", "with") && !of(sql).isEmpty() && !sql.contains("pg_catalog")
                && !sql.contains("information_schema");
    }

    /** The first mode that uses a table keeps it. An AT statement claims only its target. */
    static void claim(Connection connection, Tokens sql, Participation user) throws SQLException {
        List<String> tables = of(sql);
        for (String table : user == Participation.AT && !tables.isEmpty() ? tables.subList(0, 1) : tables) {
            String name = connection.getCatalog() + "." + table;
            Participation owner = OWNERS.size() < MAX_OWNERS ? OWNERS.putIfAbsent(name, user) : OWNERS.get(name);
            if (owner != null && owner != user && !Waiver.SHARED_TABLES.lists(table)) {
                throw new SQLException(Veto.refuse("the table " + name + " is used both in AT mode and by a TCC or Saga"
                        + " action, which ignores global locks. Use one mode per table, or list it in "
                        + Waiver.SHARED_TABLES.property() + " if the modes never share a row"));
            }
        }
    }

    /** The names in their order, without schemas. */
    static List<String> of(Tokens sql) {
        List<String> tables = new ArrayList<>();
        for (int i = 0; i < sql.size(); i++) {
            if (introducesTables(sql, i)) {
                addList(sql, i + 1, tables);
            }
        }
        return tables.stream().distinct().collect(Collectors.toList());
    }

    private static boolean introducesTables(Tokens sql, int index) {
        return sql.is(index, "into", "join", "using")
                || sql.is(index, "from") && !sql.is(index - 1, "distinct") && !sql.is(index + 1, "stdin")
                || sql.is(index, "update") && !sql.is(index - 1, "for", "key", "do", "then")
                || index == 0 && sql.is(0, "insert", "replace", "truncate", "copy");
    }

    private static void addList(Tokens sql, int start, List<String> tables) {
        int i = start;
        while (sql.is(i, "into", "table", "only", "ignore", "low_priority", "high_priority", "delayed")) {
            i++;
        }
        while (sql.isName(i)) {
            while (sql.is(i + 1, ".") && sql.isName(i + 2)) {
                i += 2;
            }
            tables.add(sql.name(i++));
            if (sql.isName(i)) {
                // An alias.
                i += sql.is(i, "as") ? 2 : 1;
            }
            if (!sql.is(i++, ",")) {
                return;
            }
        }
    }
}
