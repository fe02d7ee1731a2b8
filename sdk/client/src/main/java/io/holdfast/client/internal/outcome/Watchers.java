package io.holdfast.client.internal.outcome;

import io.holdfast.api.Mode;
import io.holdfast.api.OngoingException;
import io.holdfast.api.RejectedException;
import io.holdfast.client.Outcome;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Deliveries;
import io.holdfast.fence.FenceResult;
import io.holdfast.fence.Passage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tells the watchers of a client what it does. Thread-safe. */
public final class Watchers {

    private final List<Watcher> all = new CopyOnWriteArrayList<>();

    public void add(Watcher watcher) {
        all.add(watcher);
    }

    /** Runs a transaction, or waits for it. */
    public <T extends @Nullable Object> Outcome<T> during(String gid, Mode mode, Supplier<Outcome<T>> work) {
        if (all.isEmpty()) {
            return work.get();
        }
        Run run = begin(gid, mode);
        Outcome<T> outcome = null;
        try {
            outcome = work.get();
            return outcome;
        } finally {
            run.end(outcome);
        }
    }

    /** A transaction that this process waits for. */
    public interface Run {

        /** @param outcome null after an exception */
        void end(@Nullable Outcome<?> outcome);
    }

    public Run begin(String gid, Mode mode) {
        long beganNanos = System.nanoTime();
        all.forEach(watcher -> watcher.began(gid, mode));
        return outcome -> {
            Duration took = Duration.ofNanos(System.nanoTime() - beganNanos);
            for (Watcher watcher : all) {
                if (outcome != null) {
                    watcher.ended(mode, outcome, took);
                }
                watcher.left(gid);
            }
        };
    }

    /** The deliveries to the participant of a branch. */
    public Deliveries of(String branch, Deliveries deliveries) {
        return new Deliveries() {
            @Override
            public <T extends @Nullable Object> T deliver(BranchRequest request, Callable<T> delivery)
                    throws Exception {
                long beganNanos = System.nanoTime();
                Watcher.Answer answer = Watcher.Answer.FAILED;
                try {
                    T passage = deliveries.deliver(request, delivery);
                    answer = answer(passage);
                    return passage;
                } catch (RejectedException e) {
                    answer = Watcher.Answer.REJECTED;
                    throw e;
                } catch (OngoingException e) {
                    answer = Watcher.Answer.ONGOING;
                    throw e;
                } finally {
                    Duration took = Duration.ofNanos(System.nanoTime() - beganNanos);
                    for (Watcher watcher : all) {
                        watcher.answered(branch, request.operation(), answer, took);
                    }
                }
            }

            @Override
            public boolean replaysAfterStep(BranchRequest workflow, int number) {
                return deliveries.replaysAfterStep(workflow, number);
            }

            @Override
            public void committedInBatch(BranchRequest request, Duration took) {
                all.forEach(watcher -> watcher.answered(branch, request.operation(), Watcher.Answer.DONE, took));
            }

            @Override
            public @Nullable Object run(BranchRequest request, Callable<@Nullable Object> method) throws Exception {
                return deliveries.run(request, method);
            }
        };
    }

    private static Watcher.Answer answer(@Nullable Object passage) {
        if (passage instanceof Passage passed && !passed.result().isSuccess()) {
            return passed.result() == FenceResult.REFUSED ? Watcher.Answer.REJECTED : Watcher.Answer.FAILED;
        }
        return Watcher.Answer.DONE;
    }
}
