package io.holdfast.embedded;

import io.holdfast.api.State;
import io.holdfast.core.Core;
import io.holdfast.core.Finished;
import io.holdfast.core.Outcome.PayloadKind;
import io.holdfast.core.Outcome.StoredPayload;
import io.holdfast.core.Payload;
import io.holdfast.core.Snapshot;
import io.holdfast.core.Transaction;
import io.holdfast.core.Unfinished;
import io.holdfast.engine.Store;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An in-memory store. A new engine that is given the same instance recovers from its last snapshot. Thread-safe. */
public final class MemoryStore implements Store {

    private static final long ROOM = 1L << 40;

    private record BodyKey(String gid, int branchIndex, PayloadKind kind) {}

    private final TreeMap<Long, Transaction> unfinished = new TreeMap<>();
    private final TreeMap<Long, Finished> archive = new TreeMap<>();
    private final Map<String, Finished> byGid = new HashMap<>();
    private final Map<String, Finished> byBusinessKey = new HashMap<>();
    private final Map<BodyKey, Payload> bodies = new HashMap<>();
    private Snapshot.@Nullable Header header;

    @Override
    public synchronized Core recover() {
        Snapshot.Header last = header;
        if (last == null) {
            return new Core();
        }
        // What finished later is archived again by the replay of the log.
        List.copyOf(archive.tailMap(last.finishedOrdinals()).values()).forEach(this::forget);
        Core.Restoration restoration = Core.restore(last);
        unfinished.forEach((ordinal, transaction) -> restoration.unfinished(new Unfinished(transaction, ordinal)));
        archive.tailMap(last.finishedOrdinals() - last.finishedKept()).values().forEach(restoration::finished);
        return restoration.core();
    }

    private void forget(Finished one) {
        archive.remove(one.finishedOrdinal());
        byGid.remove(one.transaction().gid());
        byBusinessKey.remove(keyOf(one), one);
    }

    private static String keyOf(Finished one) {
        return one.transaction().terms().attributes().businessKey();
    }

    @Override
    public synchronized void archive(List<Finished> finished) {
        for (Finished one : finished) {
            archive.put(one.finishedOrdinal(), one);
            byGid.put(one.transaction().gid(), one);
            if (!keyOf(one).isEmpty()) {
                byBusinessKey.put(keyOf(one), one);
            }
        }
    }

    @Override
    public synchronized void snapshot(Snapshot snapshot, List<StoredPayload> stored) {
        header = snapshot.header();
        stored.forEach(body -> bodies.put(new BodyKey(body.gid(), body.branchIndex(), body.kind()), body.payload()));
        for (Snapshot.Removed removed : snapshot.removed()) {
            unfinished.remove(removed.ordinal());
            bodies.keySet().removeIf(key -> key.gid().equals(removed.transaction().gid()));
        }
        snapshot.changed().forEach(changed -> unfinished.put(changed.ordinal(), changed.transaction()));
    }

    @Override
    public synchronized @Nullable Finished find(String gid) {
        return byGid.get(gid);
    }

    @Override
    public synchronized @Nullable Finished findByBusinessKey(String businessKey) {
        return byBusinessKey.get(businessKey);
    }

    @Override
    public synchronized void scan(long fromFinishedOrdinal, FinishedVisitor visitor) {
        for (Finished finished : archive.tailMap(fromFinishedOrdinal).values()) {
            if (!visitor.visit(finished)) {
                return;
            }
        }
    }

    @Override
    public synchronized @Nullable Payload body(String gid, int branchIndex, PayloadKind kind) {
        return bodies.get(new BodyKey(gid, branchIndex, kind));
    }

    @Override
    public synchronized int expire(State outcome, long finishedBeforeWallMillis, long keepFromFinishedOrdinal,
            int max) {
        List<Finished> old = new ArrayList<>();
        for (Finished finished : archive.headMap(keepFromFinishedOrdinal).values()) {
            if (finished.transaction().state() == outcome) {
                if (finished.transaction().finishedWallMillis() >= finishedBeforeWallMillis || old.size() == max) {
                    break;
                }
                old.add(finished);
            }
        }
        old.forEach(this::forget);
        return old.size();
    }

    @Override
    public long freeBytes() {
        return ROOM;
    }

    @Override
    public void close() {
        // Nothing to release.
    }
}
