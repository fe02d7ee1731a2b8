package io.holdfast.engine;

import io.holdfast.core.Check;
import io.holdfast.core.Limits;
import io.holdfast.engine.dispatch.DispatchOptions;

/**
 * Bounds of an engine.
 *
 * @param limits           bounds on state, logged with each boot
 * @param dispatch         bounds of the dispatcher
 * @param snapshots        when snapshots are taken and how long data is kept
 * @param maxWaiting       commands and queries that may wait; more are refused
 * @param maxBatchCommands commands of one entry
 * @param maxBatchBytes    bytes after which an entry takes no further command
 * @param logReservePercent percentage of the log's free bytes at start that begin leaves for accepted transactions
 */
public record EngineOptions(Limits limits, DispatchOptions dispatch, SnapshotOptions snapshots, int maxWaiting,
        int maxBatchCommands, int maxBatchBytes, int logReservePercent) {

    public static final EngineOptions DEFAULT = new EngineOptions(Limits.DEFAULT, DispatchOptions.DEFAULT,
            SnapshotOptions.DEFAULT, 65_536, 8_192, 1 << 20, 10);

    public EngineOptions {
        Check.that(maxWaiting > 0 && maxBatchCommands > 0 && maxBatchBytes > 0,
                "engine bounds must be positive: %s %s %s",
                maxWaiting, maxBatchCommands, maxBatchBytes);
        Check.that(logReservePercent >= 0 && logReservePercent < 100, "logReservePercent=%s", logReservePercent);
    }

    public EngineOptions withLimits(Limits newLimits) {
        return new EngineOptions(newLimits, dispatch, snapshots, maxWaiting, maxBatchCommands, maxBatchBytes,
                logReservePercent);
    }

    public EngineOptions withDispatch(DispatchOptions newDispatch) {
        return new EngineOptions(limits, newDispatch, snapshots, maxWaiting, maxBatchCommands, maxBatchBytes,
                logReservePercent);
    }

    public EngineOptions withSnapshots(SnapshotOptions newSnapshots) {
        return new EngineOptions(limits, dispatch, newSnapshots, maxWaiting, maxBatchCommands, maxBatchBytes,
                logReservePercent);
    }

    /**
     * @param snapshotBytes        bytes of entries after which a snapshot is taken
     * @param snapshotEntries      entries after which a snapshot is taken, however few bytes they took
     * @param snapshotTransactions changed transactions after which a snapshot is taken, however few bytes they took
     * @param maxBacklog           finished transactions that may wait for the archive; above it the core waits
     * @param retention            how long the archive keeps transactions
     * @param minFreeBytes         free space on the disk of the store below which begin is refused
     */
    public record SnapshotOptions(long snapshotBytes, long snapshotEntries, int snapshotTransactions, int maxBacklog,
            Retention retention,
            long minFreeBytes) {

        /** An entry takes at least 4 KiB of log. With few callers 8 MiB of them would fill gigabytes, more than a small disk has. */
        private static final long ENTRIES = 32_768;

        public static final SnapshotOptions DEFAULT = new SnapshotOptions(8L << 20, ENTRIES, 250_000, 50_000,
                Retention.DEFAULT, 256L << 20);

        /** For a member of a group. Others serve while it restarts, so rare snapshots matter more than a short log after the last one. */
        public static final SnapshotOptions IN_GROUP = new SnapshotOptions(32L << 20, DEFAULT.snapshotEntries,
                DEFAULT.snapshotTransactions, DEFAULT.maxBacklog, DEFAULT.retention, DEFAULT.minFreeBytes);

        public SnapshotOptions {
            Check.that(
                    snapshotBytes > 0 && snapshotEntries > 0 && snapshotTransactions > 0 && maxBacklog > 0
                            && minFreeBytes >= 0,
                    "store bounds must be positive: %s %s %s %s %s", snapshotBytes, snapshotEntries,
                    snapshotTransactions, maxBacklog,
                    minFreeBytes);
        }

        public SnapshotOptions withRetention(Retention newRetention) {
            return new SnapshotOptions(snapshotBytes, snapshotEntries, snapshotTransactions, maxBacklog, newRetention,
                    minFreeBytes);
        }

        public SnapshotOptions withSnapshotEntries(long newSnapshotEntries) {
            return new SnapshotOptions(snapshotBytes, newSnapshotEntries, snapshotTransactions, maxBacklog, retention,
                    minFreeBytes);
        }
    }
}
