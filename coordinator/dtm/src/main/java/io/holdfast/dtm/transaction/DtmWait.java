package io.holdfast.dtm.transaction;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.api.State;
import io.holdfast.core.Transaction;
import io.holdfast.dtm.format.DtmAnswers;
import io.holdfast.dtm.format.DtmResult;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.EngineUnavailable;
import io.holdfast.engine.Coordinator.Overloaded;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.Coordinator.TransactionView;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code wait_result}: the answer to a submit or an abort waits for the end of the transaction, but not longer than the client waits.
 * <p>
 * An expired wait is ONGOING. dtm responds with FAILURE for a Saga or message, so its caller may place an order again that still commits.
 */
final class DtmWait {

    /** Proxies rarely wait longer. */
    private static final long MAX_WAIT_MILLIS = 30_000;
    /** Time for the answer to reach the client before it gives up. */
    private static final long MARGIN_MILLIS = 1_000;

    private static final DtmResult UNFINISHED = DtmAnswers
            .ongoing("wait result not return success: the transaction continues. ONGOING");

    private DtmWait() {
    }

    /** @param patienceMillis how long the client waits */
    static CompletableFuture<DtmResult> forSaga(Coordinator coordinator, Transaction begun,
            long patienceMillis) {
        return whenFinished(coordinator, begun, patienceMillis, DtmWait::outcome,
                () -> UNFINISHED);
    }

    /** As in dtm, a failing action is an error. A message that is delayed, or whose receiver needs more time, is reported like a Saga. */
    static CompletableFuture<DtmResult> forMessage(Coordinator coordinator, Transaction sent, long patienceMillis) {
        return forSaga(coordinator, sent, patienceMillis).thenCompose(result -> result.equals(UNFINISHED)
                ? coordinator.find(sent.gid()).handle((view, failure) -> undelivered(view))
                : completedFuture(result));
    }

    private static DtmResult undelivered(@Nullable TransactionView message) {
        if (message != null && message.transaction().state().isFinished()) {
            return outcome(message.transaction());
        }
        boolean isWaiting = message != null && !message.calls().isEmpty() && message.calls().stream().allMatch(
                call -> call.lastError().equals(PendingCall.ONGOING)
                        || call.attempts() == 0 && call.nextAttemptInMillis() > 0);
        // The receiver's response is left out, because clients search this text for dtm's result words.
        return isWaiting
                ? UNFINISHED
                : DtmAnswers.error(
                        "the message is submitted, but an action has not succeeded yet; it is retried until it does");
    }

    /** @param patienceMillis how long the client waits */
    static CompletableFuture<DtmResult> forTcc(Coordinator coordinator, Transaction decided,
            long patienceMillis) {
        return whenFinished(coordinator, decided, patienceMillis, DtmWait::outcome,
                () -> DtmAnswers.ongoing("decided, but not every branch is confirmed yet. ONGOING"));
    }

    /** @param patienceMillis how long the client waits */
    static CompletableFuture<DtmResult> forAbort(Coordinator coordinator, Transaction decided,
            long patienceMillis) {
        return whenFinished(coordinator, decided, patienceMillis,
                last -> last.state() == State.CANCELLED
                        ? DtmAnswers.success()
                        : DtmAnswers.cannotAbort(last),
                () -> DtmAnswers.ongoing("decided, but not every branch is cancelled yet. ONGOING"));
    }

    private static CompletableFuture<DtmResult> whenFinished(Coordinator coordinator,
            Transaction transaction, long patienceMillis, Function<Transaction, DtmResult> finished,
            Supplier<DtmResult> unfinished) {
        if (transaction.state().isFinished()) {
            return completedFuture(finished.apply(transaction));
        }
        CompletableFuture<@Nullable Transaction> end = coordinator.whenFinished(transaction.gid());
        return end.copy().orTimeout(waitMillis(patienceMillis), TimeUnit.MILLISECONDS).handle((last, failure) -> {
            if (failure instanceof TimeoutException) {
                // Lets the engine forget a watcher that is no longer needed.
                end.cancel(false);
                return unfinished.get();
            }
            if (failure != null) {
                throw new CompletionException(asUnknown(failure));
            }
            return last == null ? unfinished.get() : finished.apply(last);
        });
    }

    /**
     * The command was accepted before the wait, so a failed wait means an unknown outcome, not a refusal, even if too many clients wait.
     */
    private static Throwable asUnknown(Throwable failure) {
        Throwable cause = failure instanceof CompletionException && failure.getCause() != null
                ? failure.getCause()
                : failure;
        return cause instanceof Overloaded ? new EngineUnavailable(String.valueOf(cause.getMessage())) : cause;
    }

    private static long waitMillis(long patienceMillis) {
        return Math.min(MAX_WAIT_MILLIS, patienceMillis - Math.min(MARGIN_MILLIS, patienceMillis / 2));
    }

    private static DtmResult outcome(Transaction last) {
        return last.state() == State.CONFIRMED
                ? DtmAnswers.success()
                : DtmAnswers.failure(last.reason() + " FAILURE");
    }
}
