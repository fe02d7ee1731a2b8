package io.holdfast.client.internal.outcome;

import io.holdfast.api.CancelledException;
import io.holdfast.api.Decision;
import io.holdfast.api.State;
import io.holdfast.api.UnknownOutcomeException;
import io.holdfast.client.Outcome;
import io.holdfast.client.internal.link.TransactionStatus;
import io.holdfast.client.internal.thread.Scope;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The outcomes that the client knows. */
public final class Outcomes {

    private Outcomes() {
    }

    public record Confirmed<T extends @Nullable Object>(String gid, T get,
            boolean done) implements Outcome.Confirmed<T> {

        @Override
        public String toString() {
            return "Confirmed[gid=" + gid + resultText(get) + ", done=" + done + "]";
        }
    }

    /** @param cause what the body or a branch has thrown */
    public record Cancelled<T extends @Nullable Object>(String gid, String reason, @Nullable Throwable cause,
            boolean done)
            implements
                Outcome.Cancelled<T> {

        public Cancelled(String gid, String reason, @Nullable Throwable cause) {
            this(gid, reason, cause, false);
        }

        @Override
        public T get() {
            if (cause instanceof RuntimeException thrown) {
                throw thrown;
            }
            if (cause instanceof Error thrown) {
                throw thrown;
            }
            throw new CancelledException(gid, "cancelled: " + reason, cause);
        }
    }

    public record Pending<T extends @Nullable Object>(String gid, String why) implements Outcome.Pending<T> {

        @Override
        public T get() {
            Scope scope = Scope.current();
            if (scope != null) {
                scope.reportedPending(gid);
            }
            WorkflowRules.waitBetweenSteps();
            throw new UnknownOutcomeException(gid, why + ": query the status of " + gid + " later", null);
        }
    }

    /** A part of a transaction that somebody else decides. */
    public record Joined<T extends @Nullable Object>(String gid, T get) implements Outcome.Pending<T> {

        @Override
        public String toString() {
            return "Joined[gid=" + gid + resultText(get) + "]";
        }
    }

    private static String resultText(@Nullable Object result) {
        return result == null ? "" : ", result=" + result;
    }

    /** The value of a body that returns nothing. */
    @SuppressWarnings("NullAway") // Void has no other value
    public static Void nothing() {
        return null;
    }

    /** The outcome that a state tells of. */
    public static Outcome<Void> of(TransactionStatus status) {
        State state = status.state();
        return switch (state) {
            case CONFIRMING, CONFIRMED -> new Confirmed<>(status.gid(), nothing(), state.isFinished());
            case CANCELLING, COMPENSATING, CANCELLED -> cancelled(status);
            case SETTLED_BY_HAND -> settled(status);
            // A Saga runs until its listener has been called.
            case TRYING, RUNNING -> status.decision() == Decision.CONFIRM
                    ? new Confirmed<>(status.gid(), nothing(), false)
                    : new Pending<>(status.gid(), "the transaction is not decided yet");
        };
    }

    /** The outcome of a request to confirm, for a transaction that is no longer undecided. */
    public static <T extends @Nullable Object> Outcome<T> afterConfirm(TransactionStatus status, T value,
            UnaryOperator<String> explanation) {
        Outcome<Void> outcome = of(status);
        if (outcome instanceof Pending<Void> pending) {
            return new Pending<>(status.gid(), pending.why());
        }
        return outcome instanceof Confirmed
                ? new Confirmed<>(status.gid(), value, status.state().isFinished())
                : cancelled(status, explanation);
    }

    /** What was decided before an operator has ended it. Without a decision, nothing has reverted its effects. */
    private static Outcome<Void> settled(TransactionStatus status) {
        if (status.decision() == null) {
            return new Pending<>(status.gid(),
                    "an operator settled the transaction without a decision (" + status.reason() + ")");
        }
        return status.decision() == Decision.CONFIRM
                ? new Confirmed<>(status.gid(), nothing(), true)
                : cancelled(status);
    }

    static <T extends @Nullable Object> Outcome<T> cancelled(TransactionStatus status) {
        return cancelled(status, UnaryOperator.identity());
    }

    /** @param explanation adds to the reason of the coordinator what only this process knows */
    static <T extends @Nullable Object> Outcome<T> cancelled(TransactionStatus status,
            UnaryOperator<String> explanation) {
        String reason = status.reason().isEmpty() ? "no reason was given" : status.reason();
        return new Cancelled<>(status.gid(), explanation.apply(reason), Reasons.rejection(reason),
                status.state().isFinished());
    }
}
