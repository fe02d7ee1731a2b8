package io.holdfast.check.internal;

import io.holdfast.api.Mode;
import io.holdfast.check.Amounts;
import io.holdfast.check.Delivery;
import io.holdfast.check.Manner;
import io.holdfast.check.NotCheckableException;
import io.holdfast.check.Reply;
import io.holdfast.check.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Makes calls as callers and coordinators do: what has no definite answer is repeated. */
public final class Courier {

    private static final long[] PAUSES_MILLIS = {10, 50, 200};
    private static final long ONGOING_PAUSE_MILLIS = 200;
    private static final long ONGOING_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Subject subject;
    private final Mode mode;
    private final ExecutorService threads;

    /** @param threads has two free threads at any time */
    public Courier(Subject subject, Mode mode, ExecutorService threads) {
        this.subject = subject;
        this.mode = mode;
        this.threads = threads;
    }

    /** The key of a branch. */
    public record Key(String gid, String branchId) {}

    Mode mode() {
        return mode;
    }

    Subject subject() {
        return subject;
    }

    public Reply once(Key key, Move move, Manner manner) throws InterruptedException {
        return subject.deliver(new Delivery(key.gid(), key.branchId(), move.in(mode), manner, false));
    }

    /** Delivers until the answer is definite, or the participant has had its chances. */
    public Reply heard(Key key, Move move) throws InterruptedException {
        return heard(key, move, false);
    }

    Reply heard(Key key, Move move, boolean isToBeRejected) throws InterruptedException {
        Delivery delivery = new Delivery(key.gid(), key.branchId(), move.in(mode), Manner.HEARD, isToBeRejected);
        return repeated(delivery, move, subject.deliver(delivery));
    }

    private Reply repeated(Delivery delivery, Move move, Reply first) throws InterruptedException {
        long beganNanos = System.nanoTime();
        Reply reply = first;
        int failures = 0;
        while (!Replies.isFinal(reply, move)) {
            boolean isOngoing = reply.status() == Replies.ONGOING;
            if (isOngoing ? System.nanoTime() - beganNanos > ONGOING_LIMIT_NANOS : failures == PAUSES_MILLIS.length) {
                return reply;
            }
            TimeUnit.MILLISECONDS.sleep(isOngoing ? ONGOING_PAUSE_MILLIS : PAUSES_MILLIS[failures++]);
            reply = subject.deliver(delivery);
        }
        return reply;
    }

    /** Delivers two calls at the same time, then repeats what has no definite answer. */
    List<Reply> atOnce(Key key, Move one, Move other) throws InterruptedException {
        CyclicBarrier start = new CyclicBarrier(2);
        List<Future<Reply>> calls = new ArrayList<>();
        for (Move move : List.of(one, other)) {
            Callable<Reply> call = () -> {
                await(start);
                return once(key, move, Manner.HEARD);
            };
            calls.add(threads.submit(call));
        }
        List<Reply> replies = new ArrayList<>();
        for (Future<Reply> call : calls) {
            try {
                replies.add(call.get());
            } catch (ExecutionException e) {
                throw new IllegalStateException("a call failed: " + e.getCause(), e);
            }
        }
        List<Move> moves = List.of(one, other);
        for (int i = 0; i < moves.size(); i++) {
            Delivery delivery = new Delivery(key.gid(), key.branchId(), moves.get(i).in(mode), Manner.HEARD, false);
            replies.set(i, repeated(delivery, moves.get(i), replies.get(i)));
        }
        return replies;
    }

    private static void await(CyclicBarrier start) throws InterruptedException {
        try {
            start.await();
        } catch (BrokenBarrierException e) {
            throw new IllegalStateException("the concurrent call did not start", e);
        }
    }

    public Amounts amounts() throws NotCheckableException, InterruptedException {
        return subject.amounts();
    }
}
