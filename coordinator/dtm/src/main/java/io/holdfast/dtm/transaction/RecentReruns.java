package io.holdfast.dtm.transaction;

import java.util.LinkedHashSet;

/**
 * The TCCs that this node has recently seen begin twice. dtm would fail one of two overlapping runs and roll back, whereas here both can
 * reach their submit. Thread-safe.
 */
final class RecentReruns {

    private static final int CAPACITY = 50_000;

    private final LinkedHashSet<String> gids = new LinkedHashSet<>();

    synchronized void add(String gid) {
        gids.addLast(gid);
        if (gids.size() > CAPACITY) {
            gids.removeFirst();
        }
    }

    synchronized boolean contains(String gid) {
        return gids.contains(gid);
    }
}
