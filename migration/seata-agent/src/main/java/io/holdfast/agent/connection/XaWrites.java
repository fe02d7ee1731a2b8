package io.holdfast.agent.connection;

import io.holdfast.agent.cache.Recent;
import io.holdfast.agent.hook.Seata;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The tables that one XA branch has written. Once it is prepared, the other branches of its transaction miss those writes. Thread-safe. */
public final class XaWrites {

    private static final ThreadLocal<@Nullable XaWrites> RUNNING = new ThreadLocal<>();
    /** By xid. */
    private static final Recent<Set<List<String>>> PREPARED = new Recent<>();

    /** Each with the URL of its database. */
    private final Set<List<String>> tables = ConcurrentHashMap.newKeySet();

    /** Attributes the writes of this thread to the branch, until the returned code has run. */
    public Runnable enter() {
        RUNNING.set(this);
        return RUNNING::remove;
    }

    public void markPrepared(String xid) {
        if (!tables.isEmpty()) {
            PREPARED.add(xid, ConcurrentHashMap.newKeySet());
            Objects.requireNonNull(PREPARED.get(xid)).addAll(tables);
        }
    }

    static void add(Connection connection, String table) {
        XaWrites running = RUNNING.get();
        if (running != null) {
            running.tables.add(keyOf(connection, table));
        }
    }

    /** Whether an earlier branch of this thread's transaction has written any table in this process. */
    static boolean areHidden() {
        return hidden() != null;
    }

    static boolean areHiddenIn(Connection connection, String table) {
        Set<List<String>> hidden = hidden();
        return hidden != null && hidden.contains(keyOf(connection, table));
    }

    private static @Nullable Set<List<String>> hidden() {
        return RUNNING.get() == null ? null : PREPARED.get(String.valueOf(Seata.xid()));
    }

    private static List<String> keyOf(Connection connection, String table) {
        try {
            return Arrays.asList(connection.getMetaData().getURL(), table);
        } catch (SQLException e) {
            throw new IllegalStateException("Holdfast agent: cannot read the URL of an XA connection", e);
        }
    }
}
