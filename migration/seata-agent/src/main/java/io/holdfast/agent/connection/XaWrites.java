package io.holdfast.agent.connection;

import io.holdfast.agent.cache.Recent;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.sql.Database;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Reference;
import io.holdfast.agent.sql.StoredDefinitions;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The tables that one XA branch has written. Once it is prepared, the other branches of its transaction miss those writes. Thread-safe. */
public final class XaWrites {

    private static final ThreadLocal<@Nullable XaWrites> RUNNING = new ThreadLocal<>();
    /** The writes of all prepared branches, by xid. */
    private static final Recent<XaWrites> PREPARED = new Recent<>();

    /** By the URL of their database. */
    private final Map<String, Set<String>> tables = new ConcurrentHashMap<>();
    /** What the statements name, by URL. Only a later branch needs to know which tables they have written through these. */
    private final Map<String, Set<Reference>> references = new ConcurrentHashMap<>();

    /** Attributes the writes of this thread to the branch, until the returned code has run. */
    public Runnable enter() {
        RUNNING.set(this);
        return RUNNING::remove;
    }

    public void markPrepared(String xid) {
        if (!references.isEmpty()) {
            PREPARED.add(xid, new XaWrites());
            XaWrites prepared = Objects.requireNonNull(PREPARED.get(xid));
            tables.forEach((url, names) -> at(prepared.tables, url).addAll(names));
            references.forEach((url, named) -> at(prepared.references, url).addAll(named));
        }
    }

    /** For any statement, because a query can call a function that writes. */
    static void add(Connection connection, Tokens sql, Effect effect) throws Exception {
        XaWrites running = RUNNING.get();
        if (running == null || effect != Effect.WRITE && !sql.contains("(")) {
            return;
        }
        String url = urlOf(connection);
        if (effect == Effect.WRITE) {
            at(running.tables, url).addAll(Tables.of(sql));
        }
        // A driver can query the name of its database.
        Completion leave = Scope.INTERNAL.enter();
        try {
            at(running.references, url).addAll(Reference.in(sql, Database.of(connection), effect));
        } finally {
            leave.run();
        }
    }

    /** Whether an earlier branch of this thread's transaction may have written to the database in this process. */
    static boolean areHiddenIn(Connection connection) {
        XaWrites hidden = hidden();
        return hidden != null && hidden.references.containsKey(urlOf(connection));
    }

    /** Until {@link #resolve} has run, only the tables that a write has named count. */
    static boolean areHiddenIn(Connection connection, String table) {
        XaWrites hidden = hidden();
        return hidden != null && hidden.tables.getOrDefault(urlOf(connection), Collections.emptySet()).contains(table);
    }

    /** Finds the tables that earlier branches have written through views, triggers and routines. This can run queries. */
    static void resolve(Connection connection, boolean isPostgres) throws SQLException {
        XaWrites hidden = Objects.requireNonNull(hidden());
        String url = urlOf(connection);
        StoredDefinitions.targetsOf(new ArrayList<>(at(hidden.references, url)), connection, isPostgres)
                .forEach(target -> at(hidden.tables, url).add(target.subject()));
    }

    private static @Nullable XaWrites hidden() {
        return RUNNING.get() == null ? null : PREPARED.get(String.valueOf(Seata.xid()));
    }

    private static <T> Set<T> at(Map<String, Set<T>> byUrl, String url) {
        return byUrl.computeIfAbsent(url, key -> ConcurrentHashMap.newKeySet());
    }

    private static String urlOf(Connection connection) {
        try {
            return connection.getMetaData().getURL();
        } catch (SQLException e) {
            throw new IllegalStateException("Holdfast agent: cannot read the URL of an XA connection", e);
        }
    }
}
