package io.holdfast.seata.translation;

import io.holdfast.core.ResourceClient;
import io.holdfast.core.lock.Row;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Notices that requests disagree about a table or an action. Its futures fail unless any incident is stored. Thread-safe. */
final class ConsistencyReview {

    /** Beyond it, the observation starts again. */
    private static final int MAX_SUBJECTS = 50_000;
    private static final int MAX_NAME_CHARS = 256;
    /** The entries of a context that name the methods of its action. */
    private static final List<String> METHOD_KEYS = List.of("\"sys::prepare\":\"", "\"sys::commit\":\"",
            "\"sys::rollback\":\"");

    private record Subject(Incident incident, String scope, String name) {}

    private final Map<Subject, Long> observed = new ConcurrentHashMap<>();
    private final Incident.Recorder incidents;

    ConsistencyReview(Incident.Recorder incidents) {
        this.incidents = incidents;
    }

    /** Each client caches the key columns of a table. After a change, two of them lock a row under different keys. */
    CompletableFuture<?> ofKeys(ResourceClient client, String database, String lockKey) {
        CompletableFuture<?> reviewed = CompletableFuture.completedFuture(lockKey);
        for (Row row : LockKeys.firstRows(lockKey)) {
            Subject table = new Subject(Incident.CHANGED_KEY, "",
                    clip(RowSpellings.parentOf(row.table()) + " " + database));
            long separators = row.key().chars().filter(c -> c == '_').count();
            if (differs(table, separators)) {
                reviewed = reviewed.thenCompose(previous -> record(table, separators, client));
            }
        }
        return reviewed;
    }

    /** A process keeps one set of methods per action name, whatever a context names. */
    CompletableFuture<?> ofAction(ResourceClient client, String name, byte[] context) {
        Subject action = new Subject(Incident.SHARED_ACTION_NAME, client.application(), clip(name));
        int methods = hashOfMethods(new String(context, StandardCharsets.ISO_8859_1));
        return differs(action, methods) ? record(action, methods, client) : CompletableFuture.completedFuture(name);
    }

    private boolean differs(Subject subject, long value) {
        if (observed.size() > MAX_SUBJECTS) {
            observed.clear();
        }
        Long previous = observed.putIfAbsent(subject, value);
        return previous != null && previous != value;
    }

    private CompletableFuture<?> record(Subject subject, long value, ResourceClient client) {
        return new StandingIncident(subject.incident(), client, subject.name()).record(incidents)
                .thenRun(() -> observed.put(subject, value));
    }

    private static String clip(String name) {
        return name.substring(0, Math.min(name.length(), MAX_NAME_CHARS));
    }

    private static int hashOfMethods(String context) {
        StringBuilder entries = new StringBuilder();
        for (String key : METHOD_KEYS) {
            int start = context.indexOf(key);
            int end = start < 0 ? -1 : context.indexOf('"', start + key.length());
            if (end >= 0) {
                entries.append(context, start, end);
            }
        }
        return entries.toString().hashCode();
    }
}
