package io.holdfast.engine.dispatch;

import io.holdfast.api.Operation;
import io.holdfast.core.Branch;
import io.holdfast.core.Outcome.Obligation;
import io.holdfast.core.Transaction;
import io.holdfast.engine.CallHistory.Attempt;
import io.holdfast.engine.CallHistory.AttemptResult;
import io.holdfast.engine.CallHistory.Attempts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
        Map<Integer, ArrayDeque<Attempt>> byBranch = recorded == null ? Map.of() : recorded.byBranch;
        ArrayDeque<Attempt> none = new ArrayDeque<>(0);
        List<Attempt> attempts = new ArrayList<>(byBranch.getOrDefault(Obligation.OWNER, none));
        for (int index = 0; index < transaction.branches().size(); index++) {
            List<Attempt> ofBranch = new ArrayList<>(byBranch.getOrDefault(index, none));
            Branch branch = transaction.branches().get(index);
            for (Operation operation : transaction.operations()) {
                // The core ignores a response that arrives just as its call is given up, and stores no summary of it.
                complete &= !isGivenUp(transaction, branch, operation)
                        || ofBranch.stream().anyMatch(attempt -> attempt.operation() == operation);
                immediateSuccess(branch, operation).filter(attempt -> !ofBranch.contains(attempt))
                        .ifPresent(ofBranch::add);
            }
            ofBranch.sort(Comparator.comparingLong(Attempt::startWallMillis));
            complete &= ofBranch.size() <= MAX_PER_BRANCH;
            attempts.addAll(ofBranch.subList(Math.max(0, ofBranch.size() - MAX_PER_BRANCH), ofBranch.size()));
        }
        attempts.sort(Comparator.comparingLong(Attempt::startWallMillis));
        return new Attempts(sinceWallMillis, complete, attempts);
    }

    private static boolean isGivenUp(Transaction transaction, Branch branch, Operation operation) {
        Branch.Progress progress = branch.progress(operation);
        return progress == Branch.Progress.ABANDONED
                || progress == Branch.Progress.OWED && transaction.state().isFinished();
    }

    private static Optional<Attempt> immediateSuccess(Branch branch, Operation operation) {
        return Optional.ofNullable(branch.summary(operation))
                .filter(summary -> summary.attempts() == 1 && branch.progress(operation) == Branch.Progress.DONE)
                .map(summary -> new Attempt(branch.branchId(), operation, 1, summary.firstStartWallMillis(),
                        summary.lastTookMillis(), AttemptResult.SUCCESS, ""));
    }
}
