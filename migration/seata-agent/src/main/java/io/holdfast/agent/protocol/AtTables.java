package io.holdfast.agent.protocol;

import io.holdfast.agent.protocol.AtTableRequests.Response;
import io.holdfast.agent.protocol.AtTableRequests.Use;
import io.holdfast.agent.sql.Database;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Reference;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The tables that any process has written or locked in AT mode. The server keeps their names, and leases the absence of a table. Thread-safe. */
public final class AtTables {

    /** The server's lease is a little longer. */
    private static final long LEASE_NANOS = TimeUnit.MILLISECONDS.toNanos(3_500);
    private static final long RENEW_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(2_500);
    /** How long an outage may delay the statements on a database whose tables are known. */
    private static final long RENEWAL_TIMEOUT_MILLIS = 2_000;
    private static final long FIRST_TIMEOUT_MILLIS = 20_000;
    private static final long OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(4);
    /** A client picks a node at random, even one that is down. */
    private static final int ATTEMPTS = 10;
    private static final int THREADS = 4;
    private static final int MAX_ENTRIES = 100_000;
    private static final int MAX_NAME_CHARS = 1_000;
    /** Each line of a list is one of these, followed by a table. */
    private static final String WRITTEN = "W";
    private static final String LOCKED = "L";
    private static final String ALL_TABLES = "*";
    private static final String ANY_TABLE = "";

    private static final Map<String, Set<String>> BY_DATABASE = new ConcurrentHashMap<>();
    private static final Set<Reference> ANNOUNCED = ConcurrentHashMap.newKeySet();
    private static final Map<List<String>, Long> LEASE_STARTS = new ConcurrentHashMap<>();
    private static final Map<List<String>, Future<?>> RENEWALS = new ConcurrentHashMap<>();
    /** Its queue has at most one task per table. */
    private static final ThreadPoolExecutor EXECUTOR = new ThreadPoolExecutor(THREADS, THREADS, 0, TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(), task -> {
                Thread thread = new Thread(task, "holdfast-at-tables");
                thread.setDaemon(true);
                return thread;
            });
    private static final UnleasedUses UNLEASED_USES = new UnleasedUses(EXECUTOR, AtTables::verifyUse);
    /** An outage counts as over unless requests keep failing. Null after a response or a reconnect. */
    private static volatile @Nullable Long failureNanos;

    private AtTables() {
    }

    /** False until the process has started Seata's client. */
    public static boolean areKnown() {
        return AtTableRequests.canBeSent();
    }

    /** Returns once all processes know that a transaction writes the tables, or locks their rows. */
    public static void announce(Set<Reference> tables, String xid) throws SQLException {
        long waitMillis = 0;
        try {
            for (Reference table : tables) {
                waitMillis = Math.max(waitMillis, request(table.effect == Effect.WRITE ? Use.AT_WRITE : Use.AT_LOCK,
                        keyOf(table.database, table.name), xid).waitMillis);
            }
            Thread.sleep(waitMillis);
        } catch (Exception e) {
            throw refusal("the server has not registered " + tables.stream().map(table -> table.name).distinct()
                    .collect(Collectors.joining(", ")) + " as an AT table (" + e + ")", e);
        }
        if (ANNOUNCED.size() >= MAX_ENTRIES) {
            ANNOUNCED.clear();
        }
        for (Reference table : tables) {
            ANNOUNCED.add(table);
            ANNOUNCED.add(Reference.toTable(table.database, table.name, Effect.LOCK));
        }
    }

    public static boolean isAnnounced(Reference table) {
        return ANNOUNCED.contains(table);
    }

    /** A server may have lost its names, as by a restore. */
    static void afterReconnect() {
        ANNOUNCED.clear();
        failureNanos = null;
    }

    private static boolean isServerDown() {
        Long latest = failureNanos;
        return latest != null && System.nanoTime() - latest < OUTAGE_NANOS;
    }

    /**
     * Whether a statement without global locks can see undecided rows of the table, or bypass their locks. During an outage, the latest
     * list of the database decides, and is verified afterwards.
     */
    public static boolean conflictWith(Database database, String table, Effect effect) throws SQLException {
        List<String> key = keyOf(database, table);
        boolean isCertain = isListed(key, effect) || !areKnown() || awaitLease(key);
        if (isListed(key, effect)) {
            return true;
        }
        if (!isCertain) {
            UNLEASED_USES.add(key, effect);
        }
        return false;
    }

    public static boolean existIn(Database database) throws SQLException {
        return conflictWith(database, ANY_TABLE, Effect.NONE);
    }

    /** Only this process may have been cut off, so another one can have added the table. */
    private static void verifyUse(List<String> key, Effect effect) throws Exception {
        request(Use.UNLOCKED, key, null);
        if (isListed(key, effect)) {
            request(Use.MISSED, key, null);
        }
    }

    private static boolean isListed(List<String> key, Effect effect) {
        Set<String> tables = listOf(key.get(0));
        if (key.get(1).equals(ANY_TABLE)) {
            return !tables.isEmpty();
        }
        return tables.contains(WRITTEN + key.get(1)) || effect != Effect.NONE && tables.contains(LOCKED + key.get(1))
                || tables.contains(ALL_TABLES);
    }

    private static Set<String> listOf(String database) {
        return BY_DATABASE.getOrDefault(database, Collections.emptySet());
    }

    /** Returns false during an outage. */
    private static boolean awaitLease(List<String> key) throws SQLException {
        Long startNanos = LEASE_STARTS.get(key);
        long ageNanos = startNanos == null ? Long.MAX_VALUE : System.nanoTime() - startNanos;
        if (ageNanos < RENEW_AFTER_NANOS) {
            return true;
        }
        Future<?> renewal = renew(key);
        boolean hasList = BY_DATABASE.containsKey(key.get(0));
        if (hasList && (ageNanos < LEASE_NANOS || isServerDown())) {
            return ageNanos < LEASE_NANOS;
        }
        try {
            renewal.get(hasList ? RENEWAL_TIMEOUT_MILLIS : FIRST_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            failureNanos = System.nanoTime();
            if (!hasList) {
                throw refusal("the server has not named the AT tables of " + key.get(0).replace("\n", "")
                        + ", so a statement could use undecided rows. Repeat it once Holdfast is reachable", e);
            }
            return false;
        } catch (InterruptedException e) {
            // Drivers ignore an interrupt too.
            try {
                return awaitLease(key);
            } finally {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static Future<?> renew(List<String> key) {
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            try {
                return acquireLease(key);
            } finally {
                RENEWALS.remove(key);
            }
        });
        Future<?> running = RENEWALS.putIfAbsent(key, task);
        if (running != null) {
            return running;
        }
        EXECUTOR.execute(task);
        return task;
    }

    private static boolean acquireLease(List<String> key) throws Exception {
        for (int attempt = 1;; attempt++) {
            long startNanos = System.nanoTime();
            try {
                request(Use.UNLOCKED, key, null);
                if (LEASE_STARTS.size() >= MAX_ENTRIES) {
                    LEASE_STARTS.clear();
                }
                LEASE_STARTS.put(key, startNanos);
                return true;
            } catch (Exception e) {
                if (isServerDown()) {
                    failureNanos = System.nanoTime();
                    // The client logs each failure, so the next statement must not cause another one at once.
                    Thread.sleep(RENEWAL_TIMEOUT_MILLIS);
                    throw e;
                }
                if (attempt == ATTEMPTS) {
                    failureNanos = System.nanoTime();
                    throw e;
                }
            }
        }
    }

    private static Response request(Use use, List<String> key, @Nullable String xid) throws Exception {
        Response response = AtTableRequests.send(use, key.get(0), key.get(1), xid);
        if (BY_DATABASE.size() >= MAX_ENTRIES) {
            BY_DATABASE.clear();
        }
        // Responses can overtake each other, and a list only grows.
        BY_DATABASE.computeIfAbsent(key.get(0), database -> ConcurrentHashMap.newKeySet()).addAll(response.tables);
        failureNanos = null;
        return response;
    }

    private static SQLException refusal(String reason, Exception cause) {
        if (cause instanceof InterruptedException) {
            Thread.currentThread().interrupt();
        }
        return new SQLException(Veto.refuse(reason), cause);
    }

    /** The database as the two lines of a request, and the table. */
    private static List<String> keyOf(Database database, String table) {
        return Arrays.asList(normalize(database.server) + "\n" + normalize(database.name), normalize(table));
    }

    private static String normalize(String name) {
        String line = name.toLowerCase(Locale.ROOT).replace('\n', ' ');
        return line.substring(0, Math.min(line.length(), MAX_NAME_CHARS));
    }
}
