package io.holdfast.raft;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Detects a stalled disk of the log: data waits to be synced, and no sync completes. It counts checks instead of time,
 * so that a process that was suspended does not blame its disk. A disk without pending data never counts as stalled.
 */
final class DiskWatch {

    private final int patientLooks;
    /** Odd while a file beside the log is being written. */
    private final AtomicLong files = new AtomicLong();
    private long lastFiles;
    private long lastSynced;
    private int looksAtFile;
    private int looksAtLog;
    private volatile boolean standsStill;

    /** @param patientLooks number of checks without progress that are tolerated */
    DiskWatch(int patientLooks) {
        this.patientLooks = patientLooks;
    }

    /** A write to a file beside the log begins, by one thread at a time; it ends with {@link #wrote}. */
    void writes() {
        files.incrementAndGet();
    }

    void wrote() {
        files.incrementAndGet();
    }

    /**
     * Called at even intervals by one thread.
     *
     * @param last   index of the last entry of the log
     * @param synced index of the last entry that is synced
     */
    void look(long last, long synced) {
        boolean waits = synced < last && synced == lastSynced;
        looksAtLog = waits ? looksAtLog + 1 : 0;
        lastSynced = synced;
        long now = files.get();
        looksAtFile = now % 2 != 0 && now == lastFiles ? looksAtFile + 1 : 0;
        lastFiles = now;
        standsStill = Math.max(looksAtLog, looksAtFile) > patientLooks;
    }

    /** Resets the counts while the state of the disk does not matter. Called by the thread that checks. */
    void rest() {
        looksAtLog = 0;
        looksAtFile = 0;
        standsStill = false;
    }

    /** As of the last check. Thread-safe. */
    boolean standsStill() {
        return standsStill;
    }
}
