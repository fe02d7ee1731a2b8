package io.holdfast.simulator;

import java.util.List;

/**
 * The results of one run.
 *
 * @param nodes          number of nodes
 * @param workers        number of workers; 0 for none
 * @param lives          processes that ended before the end of the run
 * @param diskFailures   processes that ended because of a failed disk
 * @param elections      number of elections
 * @param installed      snapshots of a leader from which a node restarted
 * @param entries        durable entries at the end
 * @param calls          calls to participants
 * @param given          calls that were given to workers
 * @param handedBack     of these, calls that were handed back or never sent
 * @param givenUp        of these, calls that no worker answered in time
 * @param snapshots      durable snapshots
 * @param diskOperations operations of the first process, until it stopped or crashed
 * @param faults         number of faults by kind, in the order of {@link Fault}
 * @param resourceCases  how often each {@link ResourceCase} occurred, in their order
 * @param story          the trace, line by line, if it was kept
 */
public record SimReport(long seed, int nodes, int workers, int confirmed, int cancelled, int settled, int lives,
        int diskFailures,
        int elections, int installed, long entries, long calls, long given, long handedBack, long givenUp,
        long virtualMillis, long diskOperations, int snapshots,
        List<Integer> faults, List<Integer> resourceCases, List<String> story) {

    /** Number of faults. */
    public int struck() {
        return faults.stream().mapToInt(Integer::intValue).sum();
    }
}
