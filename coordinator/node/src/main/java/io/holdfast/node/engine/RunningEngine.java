package io.holdfast.node.engine;

import io.holdfast.engine.CallHistory;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.EngineFigures;
import io.holdfast.engine.StorageException;
import io.holdfast.node.backup.BackupSource;
import io.holdfast.node.cluster.ClusterPart;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An engine that takes commands. Thread-safe. */
public interface RunningEngine extends AutoCloseable {

    Coordinator coordinator();

    /** The metrics of the engine; called once. */
    MeterBinder metrics();

    /** Current figures of the engine; fails while there is none. */
    CompletableFuture<EngineFigures> figures();

    /** @throws Coordinator.EngineUnavailable while there is no engine that records its calls */
    default CallHistory callHistory() {
        throw new Coordinator.EngineUnavailable("this engine does not record its calls");
    }

    /**
     * Completes exceptionally when the engine has stopped because of an error, for example because the disk refused a write. The process
     * then ends with exit code 1.
     */
    CompletableFuture<Void> failure();

    /** The source of backups; null if this engine supports none. */
    default @Nullable BackupSource backupSource() {
        return null;
    }

    /** The parts of a node in a group; null for a single server. */
    default @Nullable ClusterPart cluster() {
        return null;
    }

    /** On the leader of a group: milliseconds since each other member was last heard; empty on all other nodes. */
    default Map<String, Long> silentMillis() {
        return Map.of();
    }

    /** Hands the leadership to another node, if this node leads and there are others. Blocks for a few seconds at most. */
    default void handOver() throws InterruptedException {
    }

    /** Starts no more calls to participants; calls in progress may finish and be recorded. */
    default void drain() {
    }

    /**
     * Stops, closes the log cleanly and releases the directory. Safe to call twice.
     *
     * @throws StorageException if the clean stop could not be marked in the log; the next start recovers it
     */
    @Override
    void close() throws StorageException;
}
