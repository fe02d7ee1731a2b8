package io.holdfast.simulator;

import io.holdfast.api.State;
import io.holdfast.core.Core;
import io.holdfast.core.Finished;
import io.holdfast.core.Outcome.PayloadKind;
import io.holdfast.core.Outcome.StoredPayload;
import io.holdfast.core.Payload;
import io.holdfast.core.Snapshot;
import io.holdfast.core.Transaction;
import io.holdfast.core.Unfinished;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.Store;
import io.holdfast.simulator.disk.FakeDisk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A model of the store: it promises what {@link Store} promises, and no more. A snapshot is one disk operation, which
 * can crash and fail like any other. Changes after the last snapshot are lost with the process.
 */
public final class SimStore implements Store {

    private final FakeDisk disk;
    private final Durable durable;
    private Contents now = new Contents();
    /** Changes to the contents since the last snapshot. */
    private final List<Consumer<Contents>> sinceSnapshot = new ArrayList<>();
    private boolean open;

    /** The contents that snapshots have made durable. They outlive processes. */
    public static final class Durable {
        private @Nullable Contents contents;
        private int snapshots;

        /** Number of durable snapshots. */
        public int snapshots() {
            return snapshots;
        }

        /** Copies the durable contents of another node. */
        void install(Durable other) {
            contents = other.contents == null ? null : other.contents.copy();
        }

        /** The last entry that the last snapshot contains; 0 for none. */
        long snapshotSequence() {
            return contents == null ? 0 : requireHeader(contents).sequence();
        }
    }

    private record BodyKey(String gid, int branchIndex, PayloadKind kind) {}

    private static final class Contents {
        private Snapshot.@Nullable Header header;
        private final TreeMap<Long, Transaction> unfinished = new TreeMap<>();
        private final TreeMap<Long, Finished> archive = new TreeMap<>();
        private final Map<String, Finished> byGid = new HashMap<>();
        private final Map<String, Finished> byBusinessKey = new HashMap<>();
        private final Map<BodyKey, Payload> bodies = new HashMap<>();
        private long nextFinished;

        Contents copy() {
            Contents copy = new Contents();
            copy.header = header;
            copy.unfinished.putAll(unfinished);
            copy.archive.putAll(archive);
            copy.byGid.putAll(byGid);
            copy.byBusinessKey.putAll(byBusinessKey);
            copy.bodies.putAll(bodies);
            copy.nextFinished = nextFinished;
            return copy;
        }

        void archive(Finished one) {
            require(one.finishedOrdinal() == nextFinished,
                    "finished " + one.finishedOrdinal() + " comes after " + (nextFinished - 1));
            nextFinished++;
            archive.put(one.finishedOrdinal(), one);
            Finished twin = byGid.put(one.transaction().gid(), one);
            Violation.unless(twin == null, "G7 two transactions %s have finished", one.transaction().gid());
            String key = businessKey(one);
            if (!key.isEmpty()) {
                byBusinessKey.put(key, one);
            }
        }

        /** Transactions that finished after the last snapshot will be archived again. */
        void dropFrom(long finishedOrdinal) {
            List.copyOf(archive.tailMap(finishedOrdinal).values()).forEach(this::expire);
            nextFinished = finishedOrdinal;
        }

        void expire(Finished one) {
            archive.remove(one.finishedOrdinal());
            byGid.remove(one.transaction().gid());
            byBusinessKey.remove(businessKey(one), one);
        }

        private static String businessKey(Finished one) {
            return one.transaction().terms().attributes().businessKey();
        }

        void snapshot(Snapshot snapshot, List<StoredPayload> kept) {
            require(snapshot.header().finishedOrdinals() <= nextFinished, "a snapshot without its archive");
            header = snapshot.header();
            for (StoredPayload body : kept) {
                bodies.put(new BodyKey(body.gid(), body.branchIndex(), body.kind()), body.payload());
            }
            for (Snapshot.Removed removed : snapshot.removed()) {
                Violation.unless(unfinished.remove(removed.ordinal()) != null, "removed %s was not there",
                        removed.ordinal());
                dropBodies(removed.transaction());
            }
            snapshot.changed().forEach(changed -> unfinished.put(changed.ordinal(), changed.transaction()));
        }

        private void dropBodies(Transaction of) {
            for (int i = 0; i < of.branches().size(); i++) {
                for (PayloadKind kind : PayloadKind.values()) {
                    bodies.remove(new BodyKey(of.gid(), i, kind));
                }
            }
        }
    }

    /** @param disk counts snapshots among its operations */
    public SimStore(FakeDisk disk, Durable durable) {
        this.disk = disk;
        this.durable = durable;
    }

    @Override
    public Core recover() {
        Contents held = durable.contents;
        open = true;
        if (held == null) {
            return new Core();
        }
        Snapshot.Header header = requireHeader(held);
        held.dropFrom(header.finishedOrdinals());
        now = held.copy();
        Core.Restoration restoration = Core.restore(header);
        now.unfinished.forEach((ordinal, transaction) -> restoration.unfinished(new Unfinished(transaction, ordinal)));
        now.archive.tailMap(header.finishedOrdinals() - header.finishedKept()).values().forEach(restoration::finished);
        return restoration.core();
    }

    private static Snapshot.Header requireHeader(Contents contents) {
        Snapshot.Header header = contents.header;
        if (header == null) {
            throw new IllegalStateException("a snapshot has a header");
        }
        return header;
    }

    @Override
    public void archive(List<Finished> finished) {
        requireOpen();
        finished.forEach(one -> change(contents -> contents.archive(one)));
    }

    private void change(Consumer<Contents> what) {
        what.accept(now);
        sinceSnapshot.add(what);
    }

    @Override
    public void snapshot(Snapshot snapshot, List<StoredPayload> bodies) throws StorageException {
        requireOpen();
        change(contents -> contents.snapshot(snapshot, bodies));
        disk.atomically("cut", "store", () -> {
            Contents onDisk = durable.contents == null ? new Contents() : durable.contents;
            sinceSnapshot.forEach(what -> what.accept(onDisk));
            durable.contents = onDisk;
            durable.snapshots++;
        });
        sinceSnapshot.clear();
    }

    @Override
    public @Nullable Finished find(String gid) {
        requireOpen();
        return now.byGid.get(gid);
    }

    @Override
    public @Nullable Finished findByBusinessKey(String businessKey) {
        requireOpen();
        return now.byBusinessKey.get(businessKey);
    }

    @Override
    public void scan(long fromFinishedOrdinal, FinishedVisitor visitor) {
        requireOpen();
        for (Finished finished : now.archive.tailMap(fromFinishedOrdinal).values()) {
            if (!visitor.visit(finished)) {
                return;
            }
        }
    }

    @Override
    public @Nullable Payload body(String gid, int branchIndex, PayloadKind kind) {
        requireOpen();
        return now.bodies.get(new BodyKey(gid, branchIndex, kind));
    }

    @Override
    public int expire(State outcome, long finishedBeforeWallMillis, long keepFromFinishedOrdinal, int max) {
        requireOpen();
        List<Finished> old = new ArrayList<>();
        for (Finished finished : now.archive.headMap(keepFromFinishedOrdinal).values()) {
            if (finished.transaction().state() == outcome && old.size() < max) {
                if (finished.transaction().finishedWallMillis() >= finishedBeforeWallMillis) {
                    break;
                }
                old.add(finished);
            }
        }
        old.forEach(one -> change(contents -> contents.expire(one)));
        return old.size();
    }

    @Override
    public long freeBytes() {
        return Long.MAX_VALUE;
    }

    @Override
    public void close() {
        open = false;
    }

    private void requireOpen() {
        require(open, "the store is not open");
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalStateException(message);
        }
    }
}
