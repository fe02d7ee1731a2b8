package io.holdfast.router;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What the client of a request hears.
 *
 * @param reason of a no; empty otherwise. Its first 64 characters count: a repeated request hears the same ones
 */
public record Told(Answer answer, String reason) {

    /** The answers there are. */
    public enum Answer {
        /** It takes effect. */
        YES,
        /** It has no effect, and never will have. */
        NO,
        /** It is not decided yet: ask again, with the same id. */
        LATER,
        /** The flow does not know: ask again, with the same id. */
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

    /** It takes effect. */
    public static Told yes() {
        return YES;
    }

    /**
     * It has no effect.
     *
     * @param reason a word for programs, for example {@code insufficient_stock}; null for none
     */
    public static Told no(@Nullable String reason) {
        return new Told(Answer.NO, reason == null ? "" : reason);
    }

    /** Not decided yet. */
    public static Told later() {
        return LATER;
    }

    /** The flow does not know. */
    public static Told unknown() {
        return UNKNOWN;
    }

    /** Whether it takes effect. */
    public boolean isYes() {
        return answer == Answer.YES;
    }

    /** Whether it has no effect. */
    public boolean isNo() {
        return answer == Answer.NO;
    }
}
