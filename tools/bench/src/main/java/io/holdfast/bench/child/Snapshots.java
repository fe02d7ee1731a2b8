package io.holdfast.bench.child;

import io.holdfast.core.Command;
import java.time.Duration;

/** Forces an engine to take a snapshot, which it normally takes only after a number of bytes in the log. */
final class Snapshots {

    /** The bytes of log between two snapshots, in engines that are forced to take them. */
    static final long SNAPSHOT_BYTES = 4L << 20;

    private static final int FILLER_CHARS = 100_000;
    private static final Command FILLER = new Command.Operate("no-such-transaction", Command.OperatorAction.RETRY,
            "bench", "x".repeat(FILLER_CHARS));
    /** The first snapshot may have been running before, and then lacks the last entries. */
    private static final int SNAPSHOTS_FOR_ALL = 2;

    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private Snapshots() {
    }

    /**
     * Returns when a snapshot contains everything that was done before the call. The engine takes one after {@code snapshotBytes}, so this
     * method fills the log with orders about a transaction that does not exist.
     */
    static void takeAll(EngineNode node, long snapshotBytes) throws Exception {
        long wanted = node.figures().storage().snapshots() + SNAPSHOTS_FOR_ALL;
        long most = (SNAPSHOTS_FOR_ALL + 2) * snapshotBytes / FILLER_CHARS + 1;
        long giveUpAt = System.nanoTime() + LIMIT.toNanos();
        for (long i = 0; node.figures().storage().snapshots() < wanted; i++) {
            if (System.nanoTime() > giveUpAt) {
                throw new IllegalStateException("no snapshot was taken within " + LIMIT + ", after writing " + i
                        + " commands of " + FILLER_CHARS + " characters");
            }
            if (i > most) {
                // Enough entries for the snapshots were written, but a snapshot of a million transactions takes seconds.
                Thread.sleep(PAUSE);
            }
            node.submitForNothing(FILLER);
        }
    }
}
