package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.TableReferences;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.SQLException;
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
        return sql.is(0, "select", "with") && !of(sql).isEmpty();
    }

    /** The first mode that uses a table keeps it. An AT statement claims only its target. */
    static void claim(Connection connection, Tokens sql, Participation user) throws SQLException {
        List<String> tables = of(sql);
        for (String table : user == Participation.AT && !tables.isEmpty() ? tables.subList(0, 1) : tables) {
            claim(connection, table, user);
        }
    }

    static void claim(Connection connection, String table, Participation user) throws SQLException {
        if (OWNERS.size() < MAX_OWNERS) {
            OWNERS.putIfAbsent(connection.getCatalog() + "." + table, user);
        }
        requireNoOtherOwner(connection, table, user);
        if (user == Participation.AT) {
            PendingTables.add(connection, table, Effect.WRITE);
        }
    }

    /** As an AT table, it would be closed to the Confirm of a pending Try. */
    static void claimLock(Connection connection, String table) throws SQLException {
        if (Seata.xid() != null) {
            requireNoOtherOwner(connection, table, Participation.AT);
        }
        PendingTables.add(connection, table, Effect.LOCK);
    }

    private static void requireNoOtherOwner(Connection connection, String table, Participation user)
            throws SQLException {
        String name = connection.getCatalog() + "." + table;
        if (OWNERS.getOrDefault(name, user) != user && !Waiver.SHARED_TABLES.lists(table)) {
            throw new SQLException(Veto.refuse(describeMixedModes(name, Participation.ACTION)));
        }
    }

    static String describeMixedModes(String table, Participation other) {
        return "the table " + table + " is used both in AT mode and by "
                + (other == Participation.XA ? "an XA branch" : "a TCC or Saga action")
                + ", which ignores global locks. Use one mode per table, or list it in "
                + Waiver.SHARED_TABLES.property() + " if the modes never share a row";
    }

    /** The names in their order, without schemas. */
    static List<String> of(Tokens sql) {
        return TableReferences.in(sql).stream().distinct().collect(Collectors.toList());
    }
}
