package io.holdfast.engine;

import io.holdfast.core.Transaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The open {@link ChangeFeed}s. Owned by the core agent. */
final class ChangeFeeds {

    /** Every feed costs the core a little time for each change. */
    private static final int MAX_FEEDS = 128;
    /** Keeps one tenant from taking all feeds. */
    private static final int MAX_FEEDS_PER_PREFIX = 32;
    /** About four changes for each transaction of the largest batch. */
    private static final int MAX_CHANGES = 4_096;

    private final List<Feed> feeds = new ArrayList<>();

    void open(String gidPrefix, CompletableFuture<ChangeFeed> opened) {
        feeds.removeIf(feed -> !feed.isOpen());
        long ofPrefix = feeds.stream().filter(feed -> feed.gidPrefix.equals(gidPrefix)).count();
        if (feeds.size() >= MAX_FEEDS || (!gidPrefix.isEmpty() && ofPrefix >= MAX_FEEDS_PER_PREFIX)) {
            opened.completeExceptionally(new Coordinator.Overloaded("too many event streams are open; allowed: "
                    + MAX_FEEDS + " per server and " + MAX_FEEDS_PER_PREFIX + " per tenant"));
            return;
        }
        feeds.add(new Feed(gidPrefix));
        opened.complete(feeds.getLast());
    }

    void publish(List<Transaction> changed) {
        for (int i = feeds.size() - 1; i >= 0; i--) {
            if (feeds.get(i).isOpen()) {
                feeds.get(i).add(changed);
            } else {
                feeds.remove(i);
            }
        }
    }

    void closeAll() {
        feeds.forEach(Feed::close);
        feeds.clear();
    }

    private static final class Feed implements ChangeFeed {

        private final String gidPrefix;
        private ArrayDeque<Transaction> newestFirst = new ArrayDeque<>();
        private boolean overflowed;
        private volatile boolean open = true;

        Feed(String gidPrefix) {
            this.gidPrefix = gidPrefix;
        }

        synchronized void add(List<Transaction> changed) {
            for (Transaction transaction : changed) {
                if (transaction.gid().startsWith(gidPrefix)) {
                    if (newestFirst.size() == MAX_CHANGES) {
                        newestFirst.removeLast();
                        overflowed = true;
                    }
                    newestFirst.addFirst(transaction);
                }
            }
        }

        @Override
        public Batch poll(int limit) {
            ArrayDeque<Transaction> taken;
            boolean skipped;
            synchronized (this) {
                taken = newestFirst;
                skipped = overflowed;
                newestFirst = new ArrayDeque<>(taken.size());
                overflowed = false;
            }
            Map<String, Transaction> latest = new LinkedHashMap<>();
            for (Transaction transaction : taken) {
                if (latest.size() == limit && !latest.containsKey(transaction.gid())) {
                    skipped = true;
                    break;
                }
                latest.putIfAbsent(transaction.gid(), transaction);
            }
            return new Batch(List.copyOf(latest.values()), skipped);
        }

        @Override
        public boolean isOpen() {
            return open;
        }

        @Override
        public void close() {
            open = false;
        }
    }
}
