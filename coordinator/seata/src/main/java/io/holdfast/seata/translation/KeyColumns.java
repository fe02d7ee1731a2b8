package io.holdfast.seata.translation;

import io.holdfast.core.ResourceClient;
import io.holdfast.core.lock.Row;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Notices that clients disagree about the primary key of a table, and therefore lock a row under different keys. Each client caches the key
 * columns. Thread-safe.
 */
final class KeyColumns {

    /** Beyond it, the observation starts again. */
    private static final int MAX_TABLES = 50_000;
    private static final int MAX_NAME_CHARS = 256;

    private final Map<String, Long> separatorsByTable = new ConcurrentHashMap<>();

    private final Incident.Recorder incidents;

    KeyColumns(Incident.Recorder incidents) {
        this.incidents = incidents;
    }

    /** Records an incident for the first table whose previous key had another number of columns. Fails unless that is stored. */
    CompletableFuture<?> review(ResourceClient client, String database, String lockKey) {
        for (Row row : LockKeys.firstRows(lockKey)) {
            if (separatorsByTable.size() > MAX_TABLES) {
                separatorsByTable.clear();
            }
            String name = RowSpellings.parentOf(row.table()) + " " + database;
            String table = name.substring(0, Math.min(name.length(), MAX_NAME_CHARS));
            long separators = row.key().chars().filter(c -> c == '_').count();
            Long previous = separatorsByTable.putIfAbsent(table, separators);
            if (previous != null && previous != separators) {
                return new StandingIncident(Incident.CHANGED_KEY, client, table).record(incidents)
                        .thenRun(() -> separatorsByTable.put(table, separators));
            }
        }
        return CompletableFuture.completedFuture(lockKey);
    }
}
