package io.holdfast.engine.dispatch;

import io.holdfast.core.Transaction;
import io.holdfast.engine.CallHistory.Attempt;
import io.holdfast.engine.CallHistory.Attempts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The latest attempts of each branch. When it is full, it drops the transaction whose last attempt is the oldest. Not thread-safe. */
final class AttemptLog {

    /** Covers the first hour of retries with the default backoff. */
    static final int MAX_PER_BRANCH = 20;
    private static final long MAX_BYTES = 32L << 20;
    /** Upper estimates of heap usage, without the characters of texts. */
    private static final int TRANSACTION_BYTES = 256;
    private static final int ATTEMPT_BYTES = 256;

    private final LinkedHashMap<Key, Recorded> transactions = new LinkedHashMap<>();
    private long bytes;
    private long incompleteThroughSequence;

    /** A gid can be used again after retention has removed its transaction. */
    private record Key(String gid, long createdSequence) {
        static Key of(Transaction transaction) {
            return new Key(transaction.gid(), transaction.terms().createdSequence());
        }
    }

    private static final class Recorded {
        final Map<Integer, ArrayDeque<Attempt>> byBranch = new TreeMap<>();
        boolean complete;
        long bytes;
    }

    /** Attempts of the transactions that were created up to this log entry may be missing. */
    void markIncompleteThrough(long sequence) {
        incompleteThroughSequence = Math.max(incompleteThroughSequence, sequence);
    }

    void clear() {
        transactions.clear();
        bytes = 0;
    }

    void add(Transaction transaction, int branchIndex, Attempt attempt) {
        Key key = Key.of(transaction);
        long added = bytesOf(attempt);
        Recorded recorded = transactions.get(key);
        if (recorded == null) {
            recorded = new Recorded();
            recorded.complete = key.createdSequence > incompleteThroughSequence;
            added += TRANSACTION_BYTES + 2L * key.gid.length();
        }
        transactions.putLast(key, recorded);
        ArrayDeque<Attempt> attempts = recorded.byBranch.computeIfAbsent(branchIndex, index -> new ArrayDeque<>(2));
        if (attempts.size() == MAX_PER_BRANCH) {
            added -= bytesOf(attempts.remove());
            recorded.complete = false;
        }
        attempts.add(attempt);
        recorded.bytes += added;
        bytes += added;
        while (bytes > MAX_BYTES) {
            Map.Entry<Key, Recorded> evicted = transactions.pollFirstEntry();
            bytes -= evicted.getValue().bytes;
            markIncompleteThrough(evicted.getKey().createdSequence);
        }
    }

    private static long bytesOf(Attempt attempt) {
        return ATTEMPT_BYTES + 2L * (attempt.branchId().length() + attempt.error().length());
    }

    Attempts of(Transaction transaction, long sinceWallMillis) {
        Key key = Key.of(transaction);
        Recorded recorded = transactions.get(key);
        boolean complete = recorded == null ? key.createdSequence > incompleteThroughSequence : recorded.complete;
        List<Attempt> attempts = new ArrayList<>();
        if (recorded != null) {
            recorded.byBranch.values().forEach(attempts::addAll);
        }
        attempts.sort(Comparator.comparingLong(Attempt::startWallMillis));
        return new Attempts(sinceWallMillis, complete, attempts);
    }
}
