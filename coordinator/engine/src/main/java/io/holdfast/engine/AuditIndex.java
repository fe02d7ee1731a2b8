package io.holdfast.engine;

import io.holdfast.core.Finished;
import io.holdfast.core.Unfinished;
import io.holdfast.engine.AuditPage.Line;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The newest audit lines of finished transactions, which are too rare to be found by a scan for each query. Transactions that finished
 * before this node started are indexed on demand, newest first. Owned by the store agent.
 */
final class AuditIndex {

    /** About 90,000 typical lines. */
    static final long DEFAULT_MAX_BYTES = 32 << 20;
    private static final int LINE_OVERHEAD_BYTES = 288;
    /** Archived transactions that one query indexes. Begins may wait for the store meanwhile. */
    private static final int INDEXED_AT_ONCE = 4_096;

    private final NavigableMap<AuditPosition, Line> lines = new TreeMap<>();
    private final long maxBytes;
    private long bytes;
    /** Transactions before this position, in the order of finishing, are not indexed yet. */
    private long indexedFrom;
    /** No line of those transactions is later than this; -1 if all are indexed. */
    private long unindexedThroughMillis = -1;
    /** The time of the newest line that did not fit; -1 for none. */
    private long droppedThroughMillis = -1;

    AuditIndex(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** @param finishedOrdinals the position of the first transaction that {@link #add} will receive */
    void start(long finishedOrdinals) {
        indexedFrom = finishedOrdinals;
        unindexedThroughMillis = Long.MAX_VALUE;
    }

    void add(Finished finished) {
        for (int i = 0; i < finished.transaction().audit().size(); i++) {
            Line line = Line.of(finished.transaction(), finished.ordinal(), i);
            if (lines.put(line.position(), line) == null) {
                bytes += bytes(line);
            }
        }
        while (bytes > maxBytes) {
            Line oldest = lines.pollFirstEntry().getValue();
            bytes -= bytes(oldest);
            droppedThroughMillis = Math.max(droppedThroughMillis, oldest.audit().wallMillis());
        }
    }

    private static long bytes(Line line) {
        return LINE_OVERHEAD_BYTES + 2L * (line.gid().length() + line.businessKey().length()
                + line.audit().actor().length() + line.audit().reason().length());
    }

    /** Withholds lines that may have unindexed ones before them, so that paging misses none. */
    AuditPage list(Store store, AuditQuery query, List<Unfinished> unfinished) throws StorageException {
        if (needsIndexing(query)) {
            indexMore(store);
        }
        NavigableMap<AuditPosition, Line> newest = archived(store, query);
        for (Unfinished one : unfinished.reversed()) {
            for (int i = one.transaction().audit().size() - 1; i >= 0; i--) {
                Line line = Line.of(one.transaction(), one.ordinal(), i);
                if (query.matches(line)
                        && (newest.size() <= query.limit() || line.position().compareTo(newest.firstKey()) > 0)) {
                    newest.put(line.position(), line);
                    if (newest.size() > query.limit() + 1) {
                        newest.pollFirstEntry();
                    }
                }
            }
        }
        long gapMillis = Math.max(unindexedThroughMillis, droppedThroughMillis);
        List<Line> found = newest.descendingMap().values().stream()
                .filter(line -> line.audit().wallMillis() > gapMillis).toList();
        if (found.size() <= query.limit() && !needsIndexing(query)) {
            return new AuditPage(found, null, droppedThroughMillis >= query.fromWallMillis());
        }
        List<Line> page = found.subList(0, Math.min(found.size(), query.limit()));
        return new AuditPage(page, page.isEmpty() ? query.before() : page.getLast().position(), false);
    }

    private boolean needsIndexing(AuditQuery query) {
        return unindexedThroughMillis >= query.fromWallMillis() && unindexedThroughMillis > droppedThroughMillis;
    }

    private void indexMore(Store store) throws StorageException {
        List<Finished> read = new ArrayList<>();
        ReverseScan.visit(store, indexedFrom, finished -> read.add(finished) && read.size() < INDEXED_AT_ONCE);
        read.forEach(this::add);
        if (read.size() < INDEXED_AT_ONCE) {
            unindexedThroughMillis = -1;
        } else {
            indexedFrom = read.getLast().finishedOrdinal();
            unindexedThroughMillis = read.getLast().transaction().finishedWallMillis();
        }
    }

    /** Returns up to one more than the limit, and removes the lines of expired transactions on the way. */
    private NavigableMap<AuditPosition, Line> archived(Store store, AuditQuery query) throws StorageException {
        NavigableMap<AuditPosition, Line> found = new TreeMap<>();
        Iterator<Line> older = lines.headMap(query.before(), false).descendingMap().values().iterator();
        while (older.hasNext() && found.size() <= query.limit()) {
            Line line = older.next();
            if (query.matches(line)) {
                Finished stored = store.find(line.gid());
                if (stored != null && stored.ordinal() == line.position().ordinal()) {
                    found.put(line.position(), line);
                } else {
                    older.remove();
                    bytes -= bytes(line);
                }
            }
        }
        return found;
    }
}
