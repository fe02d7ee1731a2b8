package io.holdfast.bench.child;

import io.holdfast.bench.process.ParentLink;
import io.holdfast.engine.EngineOptions;
import io.holdfast.engine.Retention;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import javax.management.ObjectName;

/** Measures the heap of the engine for unfinished transactions whose payloads are in a snapshot: the live set after a full collection. */
public final class LiveSet {

    private static final int COLLECTIONS = 3;
    private static final int SHOWN_CLASSES = 12;
    private static final int HISTOGRAM_HEAD_LINES = 2;

    private LiveSet() {
    }

    /** Size of the live set with half and with all of the transactions. */
    public record Result(long halfBytes, long allBytes) {}

    /** @param arguments directory, transactions */
    static void run(ParentLink parent, List<String> arguments) throws Exception {
        int transactions = Integer.parseInt(arguments.get(1));
        EngineOptions options = EngineNode.optionsFor(transactions)
                .withSnapshots(
                        new EngineOptions.SnapshotOptions(Snapshots.SNAPSHOT_BYTES, Long.MAX_VALUE,
                                EngineOptions.SnapshotOptions.DEFAULT.snapshotTransactions(),
                                EngineOptions.SnapshotOptions.DEFAULT.maxBacklog(), Retention.DEFAULT, 0));
        try (EngineNode node = new EngineNode(Path.of(arguments.getFirst()), options)) {
            int half = transactions / 2;
            long halfBytes = with(parent, node, 0, half);
            long allBytes = with(parent, node, half, transactions);
            parent.say("histogram of the whole process:");
            histogram().lines().skip(HISTOGRAM_HEAD_LINES).limit(SHOWN_CLASSES).forEach(parent::say);
            parent.answer(new Result(halfBytes, allBytes));
            parent.awaitEnd();
        }
    }

    private static long with(ParentLink parent, EngineNode node, int from, int below) throws Exception {
        node.forAll(from, below, i -> node.submit(Shapes.real(node.newGid())));
        Snapshots.takeAll(node, Snapshots.SNAPSHOT_BYTES);
        long bytes = liveBytes();
        parent.say(String.format(Locale.ROOT, "%,d unfinished: live set %,d bytes", below, bytes));
        return bytes;
    }

    private static long liveBytes() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < COLLECTIONS; i++) {
            ManagementFactory.getMemoryMXBean().gc();
            least = Math.min(least, ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return least;
    }

    /** The same histogram as {@code jcmd GC.class_histogram}. */
    private static String histogram() throws Exception {
        return String.valueOf(ManagementFactory.getPlatformMBeanServer().invoke(
                new ObjectName("com.sun.management:type=DiagnosticCommand"), "gcClassHistogram",
                new Object[]{new String[0]}, new String[]{String[].class.getName()}));
    }
}
