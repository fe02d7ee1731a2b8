package io.holdfast.engine;

import io.holdfast.core.Core;
import io.holdfast.core.Snapshot;
import java.nio.ByteBuffer;

/** Applies log entries to a store without an engine, so that it decides and calls nothing. Owned by one thread. */
public final class OfflineReplay implements Log.EntryVisitor {

    private final Store store;
    private final Core core;
    private final Replay replay;
    private final PayloadStore bodies;

    /** Opens the store. */
    public OfflineReplay(Store store) throws StorageException {
        this.store = store;
        this.core = store.recover();
        this.replay = new Replay(core);
        this.bodies = new PayloadStore(store);
    }

    /** Skips the entries that the store already contains. */
    @Override
    public void entry(long sequence, ByteBuffer payload) throws StorageException {
        if (sequence == replay.snapshotSequence()) {
            replay.requireSameHistory(payload);
        } else if (sequence > replay.snapshotSequence()) {
            Replay.retain(replay.apply(sequence, payload), bodies, store);
        }
    }

    /** Makes the result durable, if it ends with the last entry of the log. */
    public Snapshot.Header finish(long lastSequence) throws StorageException {
        replay.end(lastSequence);
        Snapshot snapshot = core.snapshot();
        store.snapshot(snapshot, bodies.of(snapshot.changed()));
        return snapshot.header();
    }
}
