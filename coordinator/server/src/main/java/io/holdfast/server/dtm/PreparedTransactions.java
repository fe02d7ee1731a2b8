package io.holdfast.server.dtm;

import io.holdfast.core.CallPolicy;
import io.holdfast.engine.dispatch.Backoff;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * When the clients of prepared messages and workflows are called. The requests note what they store, so that {@link PreparedCalls} does not
 * have to read all transactions. Thread-safe.
 */
public final class PreparedTransactions {

    /** Above it all are dropped, because aborted ones may be among them: the next search brings back those that still wait. */
    static final int MOST = 200_000;

    private final Map<String, Due> due = new ConcurrentHashMap<>();

    /** @param failures calls in a row that have not ended the transaction */
    private record Due(long nanos, int failures) {
        static Due in(long millis) {
            return new Due(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis), 0);
        }
    }

    /** Its client was seen at work on it: the time begins anew. */
    void alive(String gid, long millis) {
        makeRoom();
        due.put(gid, Due.in(millis));
    }

    /** Another request or node may have stored it: the time goes on if it is known. */
    void found(String gid, long millis) {
        makeRoom();
        due.putIfAbsent(gid, Due.in(millis));
    }

    /** Its client is still at work on it. */
    void ongoing(String gid, long millis) {
        due.computeIfPresent(gid, (same, before) -> Due.in(millis));
    }

    /**
     * A call has not ended it. The pause grows with each of them.
     *
     * @return how many there were in a row
     */
    int failed(String gid, CallPolicy policy) {
        Due next = due.computeIfPresent(gid, (same, before) -> new Due(System.nanoTime()
                + Backoff.afterFailureNanos(policy, before.failures + 1, ThreadLocalRandom.current()),
                before.failures + 1));
        return next == null ? 0 : next.failures;
    }

    void forget(String gid) {
        due.remove(gid);
    }

    List<String> due(int most) {
        long now = System.nanoTime();
        return due.entrySet().stream().filter(one -> now - one.getValue().nanos >= 0).limit(most)
                .map(Map.Entry::getKey).toList();
    }

    private void makeRoom() {
        if (due.size() >= MOST) {
            due.clear();
        }
    }
}
