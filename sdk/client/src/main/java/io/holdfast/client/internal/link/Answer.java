package io.holdfast.client.internal.link;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** How a participant has answered. */
public sealed interface Answer {

    /**
     * Done.
     *
     * @param before whether an earlier delivery had done it
     * @param result what Try has returned; null for nothing
     */
    record Done(boolean before, byte @Nullable [] result) implements Answer {}

    /**
     * A definite no. Meaningful for Try and Action only.
     *
     * @param code for programs; may be empty
     */
    record Rejected(String code, String why) implements Answer {

        private static final String NO_CODE = "rejected";

        /** A no as other services tell it. */
        public static Rejected told(String code, String why) {
            return new Rejected(code.equals(NO_CODE) ? "" : code, why);
        }

        /** The code as other services are told: never empty. */
        public String toldCode() {
            return code.isEmpty() ? NO_CODE : code;
        }

        /** The reason of a cancel. It begins with the code, so that every service can tell. */
        public String reason() {
            return "[" + toldCode() + "] " + why;
        }
    }

    /** Not done yet; {@code askAgain} is null for the usual time. */
    record Ongoing(@Nullable Duration askAgain) implements Answer {}

    /**
     * It may or may not have been done.
     *
     * @param isRefused whether it certainly was not, because the branch was cancelled before
     */
    record Failed(String why, boolean isRefused) implements Answer {
        public Failed(String why) {
            this(why, false);
        }
    }
}
