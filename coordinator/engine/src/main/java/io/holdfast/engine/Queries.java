package io.holdfast.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.jctools.queues.atomic.MpscAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * Queries of the state. A query runs only after two conditions hold: this node led at some moment after the query had
 * arrived, and the core has applied everything that was committed by then. No answer is therefore older than its query
 * (guarantee G6), even on a node that does not know yet that it is deposed. Queries that arrive during one confirmation
 * share the next.
 * <p>
 * Any thread adds queries; the core agent runs them.
 */
final class Queries {

    private static final int MAX_AT_ONCE = 256;

    private final Queue<Query> waiting;
    private final ReplicatedLog log;
    private final Wakeup wakeup;
    private List<Query> asked = List.of();
    private @Nullable Confirmation confirmation;

    /** @param answer fails if the query cannot run */
    private record Query(Runnable action, CompletableFuture<?> answer) {}

    /** Receives the log's confirmation that this node may answer. */
    private final class Confirmation implements LongConsumer {

        private static final long OPEN = -2;

        private volatile long through = OPEN;

        @Override
        public void accept(long committedThrough) {
            through = committedThrough;
            wakeup.signal();
        }

        boolean isOver(long appliedSequence) {
            long known = through;
            return known != OPEN && known <= appliedSequence;
        }
    }

    Queries(int maxWaiting, ReplicatedLog log, Wakeup wakeup) {
        this.waiting = new MpscAtomicArrayQueue<>(maxWaiting);
        this.log = log;
        this.wakeup = wakeup;
    }

    /** Takes a query; false if too many wait. Thread-safe. */
    boolean offer(Runnable action, CompletableFuture<?> answer) {
        boolean taken = waiting.offer(new Query(action, answer));
        wakeup.signal();
        return taken;
    }

    /** Runs the confirmed queries. Returns how much it did. */
    int poll(long appliedSequence) {
        int done = 0;
        if (confirmation == null && !waiting.isEmpty()) {
            asked = take();
            Confirmation wanted = new Confirmation();
            confirmation = wanted;
            log.confirmRead(wanted);
            done++;
        }
        Confirmation open = confirmation;
        if (open != null && open.isOver(appliedSequence)) {
            confirmation = null;
            List<Query> confirmed = asked;
            asked = List.of();
            for (Query query : confirmed) {
                if (open.through < 0) {
                    query.answer.completeExceptionally(
                            new Coordinator.EngineUnavailable("this node is not the leader: retry at the leader"));
                } else {
                    query.action.run();
                }
            }
            done += confirmed.size();
        }
        return done;
    }

    private List<Query> take() {
        List<Query> taken = new ArrayList<>();
        while (taken.size() < MAX_AT_ONCE) {
            Query query = waiting.poll();
            if (query == null) {
                break;
            }
            taken.add(query);
        }
        return taken;
    }

    /** Whether {@link #poll} has nothing to do. */
    boolean isIdle(long appliedSequence) {
        Confirmation open = confirmation;
        return open == null ? waiting.isEmpty() : !open.isOver(appliedSequence);
    }

    /** Fails all waiting queries. */
    void stop(String why) {
        List<Query> left = new ArrayList<>(asked);
        for (Query query = waiting.poll(); query != null; query = waiting.poll()) {
            left.add(query);
        }
        asked = List.of();
        left.forEach(query -> query.answer.completeExceptionally(new Coordinator.EngineUnavailable(why)));
    }
}
