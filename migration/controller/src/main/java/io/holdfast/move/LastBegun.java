package io.holdfast.move;

import io.holdfast.move.dtm.DtmClient;
import io.holdfast.move.dtm.DtmTransaction;
import io.holdfast.router.engine.EngineException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Finds what has begun lately at the old engine. */
final class LastBegun {

    /** So many flows are named; more would not fit a terminal. */
    private static final int NAMED = 20;

    private final DtmClient engine;

    LastBegun(DtmClient engine) {
        this.engine = engine;
    }

    /**
     * The flows that have begun within this time. dtm on SQL lists the newest first, so that the first page is enough. Other stores list in no
     * order of time, and there every page is read.
     */
    Set<String> flowsWithin(Duration silence) throws EngineException {
        Set<String> flows = new TreeSet<>();
        String position = "";
        long before = Long.MAX_VALUE;
        boolean isSorted = true;
        do {
            DtmClient.Timed<DtmClient.Page> page = engine.page(position);
            List<DtmTransaction> transactions = page.value().transactions();
            boolean isOld = true;
            for (DtmTransaction one : transactions) {
                long created = created(one);
                isSorted &= created <= before;
                before = created;
                if (page.atMillis() - created < silence.toMillis()) {
                    isOld = false;
                    flows.add(flow(one.gid()));
                    if (flows.size() >= NAMED) {
                        return flows;
                    }
                }
            }
            String next = page.value().nextPosition();
            position = next.equals(position) || isSorted && isOld && !transactions.isEmpty() ? "" : next;
        } while (!position.isEmpty());
        return flows;
    }

    private String flow(String gid) throws EngineException {
        String steps = String.join(" ", engine.query(gid).paths()).strip();
        return steps.isEmpty() ? "transaction " + gid : steps;
    }

    private static long created(DtmTransaction transaction) {
        return DtmTransaction.epochMillis(transaction.createTime()).orElseThrow(() -> new MoveException(
                "cannot determine when " + transaction.gid() + " began on the old engine: create_time is \""
                        + transaction.createTime() + "\"; allowed: a timestamp such as 2026-01-31T12:00:00Z"));
    }
}
