package io.holdfast.simulator;

import io.holdfast.core.Limits;
import io.holdfast.engine.EngineOptions;
import io.holdfast.engine.EngineOptions.SnapshotOptions;
import io.holdfast.engine.Retention;
import io.holdfast.engine.dispatch.DispatchOptions;
import java.util.random.RandomGenerator;

/**
 * The options of one run.
 *
 * @param firstTransaction the number of the first transaction
 * @param transactions     number of transactions
 * @param spreadMillis     time within which they begin
 * @param topology         number of nodes
 * @param workers          whether workers make the calls
 * @param faultless        faults that are omitted
 * @param crashAtOperation the disk operation in which the first process crashes; 0 for those that the seed draws
 * @param traced           whether the trace is kept
 */
public record SimOptions(int firstTransaction, int transactions, int spreadMillis, Topology topology, Workers workers,
        ExcludedFaults faultless, long crashAtOperation, boolean traced) {

    /** The number of nodes. */
    public enum Topology {
        /** Drawn from the seed. */
        DRAWN,
        /** One node on files of its own. */
        ALONE,
        /** Three or five nodes with a log that they agree on. */
        GROUP
    }

    /** Whether there are workers, which make calls for the nodes. */
    public enum Workers {
        /** Drawn from the seed. */
        DRAWN,
        /** The nodes call participants themselves. */
        NONE,
        /** One or more. */
        SOME
    }

    /** Distance between snapshots, in bytes of the log: from one per entry to few. */
    private static final int MIN_SNAPSHOT_SHIFT = 6;
    private static final int SNAPSHOT_SHIFTS = 12;

    /** The default for seeds: 200 transactions in two minutes of virtual time, most of them with faults. */
    public static SimOptions swarm(int transactions) {
        return new SimOptions(0, transactions, 300 * transactions, Topology.DRAWN, Workers.DRAWN,
                ExcludedFaults.NOTHING, 0,
                false);
    }

    /** Few transactions, and no other events that would wake the engine: it has to remember its own timers. */
    public static SimOptions quiet() {
        return new SimOptions(0, 3, 5_000, Topology.DRAWN, Workers.DRAWN,
                ExcludedFaults.NOTHING.without(Fault.OPERATOR), 0,
                false);
    }

    /** A script that crashes in the given disk operation. */
    public static SimOptions script(int transactions, long crashAtOperation) {
        return new SimOptions(0, transactions, 5_000, Topology.ALONE, Workers.NONE, ExcludedFaults.everything(),
                crashAtOperation, false);
    }

    /** The same options, with a trace. */
    public SimOptions withTrace() {
        return new SimOptions(firstTransaction, transactions, spreadMillis, topology, workers, faultless,
                crashAtOperation,
                true);
    }

    /** The same options, for these transactions only. */
    public SimOptions withTransactions(int first, int count) {
        return new SimOptions(first, count, spreadMillis, topology, workers, faultless, crashAtOperation, traced);
    }

    /** The same options, without these faults. */
    public SimOptions without(ExcludedFaults leftOut) {
        return new SimOptions(firstTransaction, transactions, spreadMillis, topology, workers, leftOut,
                crashAtOperation,
                traced);
    }

    /** The same options, on this number of nodes. */
    public SimOptions on(Topology nodes) {
        return new SimOptions(firstTransaction, transactions, spreadMillis, nodes, workers, faultless, crashAtOperation,
                traced);
    }

    /** The same options, with or without workers. */
    public SimOptions with(Workers some) {
        return new SimOptions(firstTransaction, transactions, spreadMillis, topology, some, faultless, crashAtOperation,
                traced);
    }

    int drawNodes(RandomGenerator random) {
        int drawn = random.nextInt(8);
        return switch (topology) {
            case ALONE -> 1;
            case GROUP -> drawn < 6 ? 3 : 5;
            case DRAWN -> drawn < 4 ? 1 : drawn < 7 ? 3 : 5;
        };
    }

    /** One call at a time or all at once; breakers and requests for attention early or late. */
    private static DispatchOptions drawDispatch(RandomGenerator random) {
        DispatchOptions usual = DispatchOptions.DEFAULT;
        boolean narrow = random.nextInt(4) == 0;
        boolean nervous = random.nextInt(3) == 0;
        return new DispatchOptions(narrow ? 3 : usual.maxInFlight(), narrow ? 2 : usual.maxInFlightPerEndpoint(),
                narrow ? 1 : usual.rampStart(), narrow ? 1 : usual.rampAfterOutage(),
                narrow ? 1 : usual.floorPerEndpoint(),
                nervous ? 1 : usual.breakerFailures(), usual.probeMinMillis(), nervous ? 1_000 : usual.probeMaxMillis(),
                nervous ? 2 : usual.attentionAttempts(), nervous ? 1_000 : usual.errorNoteMillis());
    }

    /**
     * Snapshots of every size; finished transactions that leave the core at once or never; bounds that are reached or
     * not.
     */
    EngineOptions drawEngine(RandomGenerator random) {
        int[] kept = {0, 1, 4, 1_000};
        int[] unfinished = {10_000, 10_000, 12};
        int[] waiting = {1 << 16, 1 << 16, 8};
        Limits limits = new Limits(unfinished[random.nextInt(unfinished.length)], 1L << 30, 100,
                kept[random.nextInt(kept.length)]);
        SnapshotOptions snapshots = new SnapshotOptions(1L << MIN_SNAPSHOT_SHIFT + random.nextInt(SNAPSHOT_SHIFTS),
                Long.MAX_VALUE,
                1 + random.nextInt(40), 1 + random.nextInt(20), new Retention(0, 0, 0), 0);
        EngineOptions options = EngineOptions.DEFAULT.withLimits(limits).withSnapshots(snapshots);
        return new EngineOptions(options.limits(), drawDispatch(random), options.snapshots(),
                waiting[random.nextInt(waiting.length)], options.maxBatchCommands(), options.maxBatchBytes(),
                options.logReservePercent());
    }
}
