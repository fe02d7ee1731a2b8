package io.holdfast.node.engine;

import io.holdfast.engine.StorageException;
import io.holdfast.node.backup.BackupSource;
import io.holdfast.node.cluster.OfferedSnapshot;
import io.holdfast.node.cluster.SnapshotSource;
import io.holdfast.raft.Mark;
import io.holdfast.raft.SnapshotPosition;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Snapshots of the leader for nodes that cannot catch up by the log, or have none. For one node at a time. */
final class SnapshotsForOthers implements SnapshotSource {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotsForOthers.class);
    private static final long RETRY_MILLIS = 500;
    private static final long POSITION_WAIT_MILLIS = 5_000;
    private static final long POSITION_POLL_MILLIS = 5;
    private static final int SNAPSHOT_ATTEMPTS = 5;

    private final Supplier<Life> life;
    private final BackupSource aside;

    /**
     * @param life  the present parts of the node; throws while there are none
     * @param aside keeps the store during the transfer
     */
    SnapshotsForOthers(Supplier<Life> life, BackupSource aside) {
        this.life = life;
        this.aside = aside;
    }

    /**
     * {@inheritDoc} The log knows only the position of its last snapshot: if another snapshot follows too soon, the attempt is repeated.
     */
    @Override
    public OfferedSnapshot take(boolean withMark) throws IOException, InterruptedException {
        Mark mark = withMark ? mark() : null;
        for (int attempt = 0; attempt < SNAPSHOT_ATTEMPTS; attempt++) {
            BackupSource.Kept kept = null;
            SnapshotPosition snapshot = null;
            try {
                kept = aside.keepAside().get();
                snapshot = positionOf(kept.snapshot().sequence());
            } catch (ExecutionException e) {
                LOG.atInfo().addKeyValue("cause", String.valueOf(e.getCause()))
                        .log("the snapshot for another node is not ready yet");
            } finally {
                if (snapshot == null) {
                    giveBack();
                }
            }
            if (kept != null && snapshot != null) {
                if (mark == null || snapshot.sequence() >= mark.sequence()) {
                    return new OfferedSnapshot(snapshot, mark, kept.store());
                }
                giveBack();
            }
            Thread.sleep(RETRY_MILLIS);
        }
        throw new IOException("failed to create a snapshot after " + SNAPSHOT_ATTEMPTS + " attempts");
    }

    @Override
    public void drop() throws StorageException {
        aside.dropAside();
    }

    /** Shows that a majority accepts entries of this node now. */
    private Mark mark() throws IOException, InterruptedException {
        try {
            return life.get().log().mark().get();
        } catch (ExecutionException e) {
            throw new IOException("this node cannot confirm its leadership: " + e.getCause(), e);
        }
    }

    private void giveBack() throws IOException {
        try {
            aside.dropAside();
        } catch (StorageException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private @Nullable SnapshotPosition positionOf(long sequence) throws InterruptedException {
        long giveUpAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(POSITION_WAIT_MILLIS);
        while (System.nanoTime() - giveUpAtNanos < 0) {
            SnapshotPosition released = life.get().log().lastSnapshot();
            if (released.sequence() >= sequence) {
                return released.sequence() == sequence ? released : null;
            }
            Thread.sleep(POSITION_POLL_MILLIS);
        }
        return null;
    }
}
