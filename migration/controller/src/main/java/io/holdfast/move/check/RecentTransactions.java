package io.holdfast.move.check;

import io.holdfast.move.dtm.DtmClient;
import io.holdfast.move.dtm.DtmTransaction;
import io.holdfast.router.engine.EngineException;
import java.util.ArrayList;
import java.util.List;

/** Lists recent transactions in any of dtm's stores: SQL lists the newest first, BoltDB by gid, and Redis in no order. */
final class RecentTransactions {

    /** How far concurrent inserts and the clocks of dtm's nodes may disturb the order of creation times. */
    private static final long SKEW_MILLIS = 10_000;

    private RecentTransactions() {
    }

    /** Returns the gids up to this age or without a creation time. Reads every page unless the list is evidently newest first. */
    static List<String> within(DtmClient engine, long ageMillis) throws EngineException {
        List<String> gids = new ArrayList<>();
        DtmClient.Timed<DtmClient.Page> page = engine.page("");
        long now = page.atMillis();
        long since = now - ageMillis - SKEW_MILLIS;
        long oldest = Long.MAX_VALUE;
        long newest = 0;
        boolean isByTime = true;
        boolean isByGid = true;
        String previousGid = "";
        String position = "";
        while (true) {
            for (DtmTransaction one : page.value().transactions()) {
                long created = DtmTransaction.epochMillis(one.createTime()).orElse(now);
                isByTime &= created - SKEW_MILLIS <= oldest;
                isByGid &= previousGid.compareTo(one.gid()) <= 0;
                previousGid = one.gid();
                oldest = Math.min(oldest, created);
                newest = Math.max(newest, created);
                if (created >= since && !one.gid().isEmpty()) {
                    gids.add(one.gid());
                }
            }
            String next = page.value().nextPosition();
            boolean isNewestFirst = isByTime && !isByGid && newest - oldest > 2 * SKEW_MILLIS;
            if (next.isEmpty() || next.equals(position) || (isNewestFirst && oldest < since)) {
                return gids;
            }
            position = next;
            page = engine.page(position);
        }
    }
}
