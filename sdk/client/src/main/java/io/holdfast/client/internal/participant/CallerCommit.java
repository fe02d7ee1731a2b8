package io.holdfast.client.internal.participant;

import io.holdfast.client.internal.caller.LocalTransaction;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The database transaction in which a Try has succeeded. Its rollback skips the Cancel, so the tasks of that Try may write only after its
 * commit. Thread-safe.
 */
public final class CallerCommit implements LocalTransaction.Member {

    private final long deadlineNanos;
    /** False if the transaction has rolled back, or a task has stopped waiting. */
    private final CompletableFuture<Boolean> beginsCommit = new CompletableFuture<>();
    private final CompletableFuture<Boolean> commits = new CompletableFuture<>();

    /** @param remaining until the deadline of the global transaction */
    public CallerCommit(Duration remaining) {
        deadlineNanos = System.nanoTime() + remaining.toNanos();
    }

    public boolean hasSucceeded() {
        return commits.getNow(false);
    }

    /** Returns whether the transaction has committed. If the deadline expires first, it can no longer commit. */
    public boolean await() {
        return beginsCommit.completeOnTimeout(false, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS).join()
                && commits.join();
    }

    @Override
    public void verify() {
        beginsCommit.complete(true);
        if (!beginsCommit.join()) {
            throw new IllegalStateException(
                    "the deadline has expired while a task of a Try was waiting for this commit. Do not wait for such a task");
        }
    }

    @Override
    public void ended(LocalTransaction.Ending ending) {
        beginsCommit.complete(false);
        commits.complete(ending == LocalTransaction.Ending.COMMITTED);
    }
}
