package io.holdfast.simulator.history;

/**
 * A response to a client. A request without a response counts as one with {@link Unknown}.
 */
public sealed interface Response {

    /** To a begin. */
    sealed interface ToBegin extends Response {}

    /** To a decision. */
    sealed interface ToDecide extends Response {}

    /** To an operator's order to settle. */
    sealed interface ToSettle extends Response {}

    /** To a query. */
    sealed interface ToQuery extends Response {}

    /** Whether this request did the work. */
    enum Effect {
        /** It changed the state. */
        CHANGED,
        /** An earlier request had done the work. */
        FOUND_DONE,
        /** The interface does not say. */
        NOT_SAID
    }

    /**
     * The request has taken effect, now or earlier.
     *
     * @param states one of them is the state just after it
     */
    record Done(StateSet states, Effect effect) implements ToBegin, ToDecide, ToSettle {
        @Override
        public String toString() {
            return "done, " + switch (effect) {
                case CHANGED -> "changed to ";
                case FOUND_DONE -> "found done in ";
                case NOT_SAID -> "";
            } + states;
        }
    }

    /**
     * The decision was the opposite one, and nothing changed.
     *
     * @param states one of them is the state that caused the conflict
     */
    record Conflict(StateSet states) implements ToDecide {
        @Override
        public String toString() {
            return "conflict with " + states;
        }
    }

    /** There is no such transaction, and nothing changed. */
    record NotFound() implements ToDecide, ToSettle, ToQuery {
        @Override
        public String toString() {
            return "not found";
        }
    }

    /**
     * It was refused for another reason, and nothing changed.
     *
     * @param states one of them was the state then; {@link StateSet#ALL} if none was named
     */
    record Refused(StateSet states) implements ToBegin, ToDecide, ToSettle, ToQuery {
        @Override
        public String toString() {
            return "refused in " + states;
        }
    }

    /**
     * The transaction is known.
     *
     * @param states one of them was its state
     */
    record Saw(StateSet states) implements ToQuery {
        @Override
        public String toString() {
            return "saw " + states;
        }
    }

    /** The request may take effect once, at any time after it was sent, or never. */
    record Unknown() implements ToBegin, ToDecide, ToSettle, ToQuery {
        @Override
        public String toString() {
            return "unknown";
        }
    }
}
