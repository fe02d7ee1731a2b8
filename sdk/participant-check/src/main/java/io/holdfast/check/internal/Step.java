package io.holdfast.check.internal;

import io.holdfast.check.Manner;

/** A part of a sequence. Branches are numbered within it. */
public sealed interface Step {

    /** One call. */
    record Call(int branch, Move move, Manner manner) implements Step {
        public static Call heard(int branch, Move move) {
            return new Call(branch, move, Manner.HEARD);
        }
    }

    /** Two calls of one branch at the same time. */
    record Pair(int branch, Move one, Move other) implements Step {}

    /** The participant dies and starts again. */
    record Restart() implements Step {}
}
