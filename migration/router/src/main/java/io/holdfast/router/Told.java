package io.holdfast.router;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a request, as reported to its client.
 *
 * <pre>{@code
 * int status = switch (router.place(order, request).answer()) {
 *     case YES -> 200;
 *     case NO -> 409;
 *     case LATER, UNKNOWN -> 202; // the client retries with the same ID
 * };
 * }</pre>
 *
 * @param reason the reason for a rejection, truncated to 64 characters; otherwise empty
 */
public record Told(Answer answer, String reason) {

    /** The kinds of outcome. */
    public enum Answer {
        /** Committed. */
        YES,
        /** Rejected. This is final for the request ID. */
        NO,
        /** Pending. Retry with the same ID. */
        LATER,
        /** The flow could not determine the outcome. Retry with the same ID. */
        UNKNOWN;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final int MAX_REASON = 64;
    private static final Told YES = new Told(Answer.YES, "");
    private static final Told LATER = new Told(Answer.LATER, "");
    private static final Told UNKNOWN = new Told(Answer.UNKNOWN, "");

    public Told {
        reason = reason.length() > MAX_REASON ? reason.substring(0, MAX_REASON) : reason;
    }

    /** Returns the outcome of a request whose transaction is decided to commit. */
    public static Told committed() {
        return YES;
    }

    /**
     * Returns the outcome of a request that was rejected and leaves no effect.
     *
     * @param reason a machine-readable code such as {@code insufficient_stock}; null for none
     */
    public static Told rejected(@Nullable String reason) {
        return new Told(Answer.NO, reason == null ? "" : reason);
    }

    /** Returns the outcome of a request that is not decided yet. */
    public static Told pending() {
        return LATER;
    }

    /** Returns the outcome of a request whose result could not be determined, for example after a timeout. */
    public static Told unknown() {
        return UNKNOWN;
    }

    /** Returns whether the request is committed. False does not imply a rejection. */
    public boolean isYes() {
        return answer == Answer.YES;
    }

    /** Returns whether the request is rejected. */
    public boolean isNo() {
        return answer == Answer.NO;
    }
}
