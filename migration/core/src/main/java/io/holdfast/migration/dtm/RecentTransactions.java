package io.holdfast.migration.dtm;

import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.DtmTransaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads the transactions up to a given age, page by page, from any of dtm's stores: SQL lists the newest first, BoltDB by gid, and Redis in
 * no order. It reads every page unless the list is evidently newest first. Not thread-safe.
 */
public final class RecentTransactions {

    /** How far concurrent inserts and the clocks of dtm's nodes may disturb the order of creation times. */
    private static final long SKEW_MILLIS = 10_000;

    private final DtmClient engine;
    private final long ageMillis;
    private long startMillis;
    private String position = "";
    private boolean hasNext = true;
    private final Deque<Set<String>> lastPages = new ArrayDeque<>();
    private long oldest = Long.MAX_VALUE;
    private long newest;
    private boolean isByTime = true;
    private boolean isByGid = true;
    private String previousGid = "";

    public RecentTransactions(DtmClient engine, long ageMillis) {
        this.engine = engine;
        this.ageMillis = ageMillis;
    }

    /** Returns the gids up to this age, with a margin for clock skew. */
    public static List<String> within(DtmClient engine, long ageMillis) throws EngineException {
        List<String> gids = new ArrayList<>();
        RecentTransactions recent = new RecentTransactions(engine, ageMillis + SKEW_MILLIS);
        while (recent.hasNext()) {
            recent.next().forEach(one -> gids.add(one.gid()));
        }
        return gids;
    }

    /** Returns whether there is another page. */
    public boolean hasNext() {
        return hasNext;
    }

    /** Returns the transactions of the next page that are recent or have no creation time. */
    public List<DtmTransaction> next() throws EngineException {
        DtmClient.Page page = engine.page(position);
        if (position.isEmpty()) {
            startMillis = page.atMillis();
        }
        List<DtmTransaction> recent = new ArrayList<>();
        for (DtmTransaction one : withoutRepeats(page.transactions())) {
            long created = one.begunMillis().orElse(startMillis);
            observeOrder(one.gid(), created);
            if (startMillis - created < ageMillis) {
                recent.add(one);
            }
        }
        boolean isNewestFirst = isByTime && !isByGid && newest - oldest > 2 * SKEW_MILLIS;
        String next = isNewestFirst && startMillis - oldest - SKEW_MILLIS > ageMillis
                ? ""
                : page.nextPosition();
        hasNext = !next.isEmpty() && !next.equals(position);
        position = next;
        return recent;
    }

    /** Returns the age of a listed transaction when the first page was read, by the engine's clock. */
    public long ageMillis(DtmTransaction transaction) {
        return Math.max(0, startMillis - transaction.begunMillis().orElse(startMillis));
    }

    private void observeOrder(String gid, long created) {
        isByTime &= created - SKEW_MILLIS <= oldest;
        isByGid &= previousGid.compareTo(gid) <= 0;
        previousGid = gid;
        oldest = Math.min(oldest, created);
        newest = Math.max(newest, created);
    }

    private List<DtmTransaction> withoutRepeats(List<DtmTransaction> page) {
        List<DtmTransaction> unseen = page.stream()
                .filter(one -> !one.gid().isEmpty() && lastPages.stream().noneMatch(gids -> gids.contains(one.gid())))
                .toList();
        lastPages.addLast(page.stream().map(DtmTransaction::gid).collect(Collectors.toSet()));
        if (lastPages.size() > DtmClient.PAGE_OVERLAP) {
            lastPages.removeFirst();
        }
        return unseen;
    }
}
