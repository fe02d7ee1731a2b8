package io.holdfast.move;

import io.holdfast.router.engine.DtmTransactions;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.engine.Http;
import io.holdfast.router.json.Json;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Finds what has begun lately at the old engine. */
final class LastBegun {

    private static final int PAGE = 1_000;
    /** So many flows are named; more would not fit a terminal. */
    private static final int NAMED = 20;

    private final DtmTransactions engine;

    LastBegun(DtmTransactions engine) {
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
            Http.Answer page = engine.http()
                    .get("/api/dtmsvr/all?limit=" + PAGE + "&position=" + Http.encoded(position));
            if (!page.isSuccess()) {
                throw new MoveException(engine.http().url() + " has answered with status " + page.status() + ": "
                        + page.text());
            }
            List<Map<String, Object>> transactions = Json.objects(page.json().get("transactions"));
            boolean isOld = true;
            for (Map<String, Object> one : transactions) {
                long created = created(one);
                isSorted &= created <= before;
                before = created;
                if (page.atMillis() - created < silence.toMillis()) {
                    isOld = false;
                    flows.add(flow(Json.text(one, "gid")));
                    if (flows.size() >= NAMED) {
                        return flows;
                    }
                }
            }
            String next = Json.text(page.json(), "next_position");
            position = next.equals(position) || isSorted && isOld && !transactions.isEmpty() ? "" : next;
        } while (!position.isEmpty());
        return flows;
    }

    private String flow(String gid) throws EngineException {
        String steps = String.join(" ", DtmTransactions.steps(engine.query(gid))).strip();
        return steps.isEmpty() ? "transaction " + gid : steps;
    }

    private static long created(Map<String, Object> transaction) {
        try {
            return OffsetDateTime.parse(Json.text(transaction, "create_time")).toInstant().toEpochMilli();
        } catch (DateTimeException e) {
            throw new MoveException("the old engine does not say when " + Json.text(transaction, "gid")
                    + " began (create_time: \"" + Json.text(transaction, "create_time")
                    + "\"; allowed: for example 2026-01-31T12:00:00Z)");
        }
    }
}
