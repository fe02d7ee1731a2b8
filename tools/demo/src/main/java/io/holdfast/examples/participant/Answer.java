package io.holdfast.examples.participant;

import io.holdfast.fence.FenceResult;

/** The answer of a participant. */
sealed interface Answer {
    /**
     * Done, now or before.
     *
     * @param how the result of the fence
     */
    record Success(String how) implements Answer {}

    /**
     * Definitely not done, now and forever.
     *
     * @param reason a code
     */
    record Failure(String reason) implements Answer {}

    /** Not done yet: the caller has to ask again. */
    record Ongoing() implements Answer {}

    /**
     * The outcome is unknown.
     *
     * @param message for people
     */
    record Unknown(String message) implements Answer {}

    /** No answer: the connection is closed. */
    record Cut() implements Answer {}

    /** Converts the result of the fence to an answer. */
    static Answer of(FenceResult result) {
        return switch (result) {
            case RAN -> new Success("done");
            case ALREADY_DONE -> new Success("already done");
            case EMPTY -> new Success("nothing to undo");
            case REFUSED -> new Failure("refused_after_cancel");
            case NOT_TRIED -> new Unknown("confirm without a try");
            case CONFLICT -> new Unknown("decided the other way before");
        };
    }
}
