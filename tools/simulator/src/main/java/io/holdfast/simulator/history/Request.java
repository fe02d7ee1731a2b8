package io.holdfast.simulator.history;

import io.holdfast.api.Decision;
import io.holdfast.api.Mode;

/**
 * A request of a client for one gid.
 *
 * @param <R> its possible responses
 */
public sealed interface Request<R extends Response> {

    /** Begins the transaction. All begins of one gid are assumed to ask for the same terms. */
    record Begin(Mode mode) implements Request<Response.ToBegin> {
        @Override
        public String toString() {
            return "begin " + mode;
        }
    }

    /**
     * Decides the transaction.
     *
     * @param mayTurn whether a confirm may cancel instead, because a Try of another service is missing
     */
    record Decide(Decision decision, boolean mayTurn) implements Request<Response.ToDecide> {

        /** A decision of the process that has called every Try. */
        public Decide(Decision decision) {
            this(decision, false);
        }

        @Override
        public String toString() {
            return "decide " + decision;
        }
    }

    /** An operator settles it by hand. */
    record Settle() implements Request<Response.ToSettle> {
        @Override
        public String toString() {
            return "settle by hand";
        }
    }

    /** Queries its state. */
    record Query() implements Request<Response.ToQuery> {
        @Override
        public String toString() {
            return "query";
        }
    }
}
