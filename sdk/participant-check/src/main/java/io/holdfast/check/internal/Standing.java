package io.holdfast.check.internal;

/**
 * What a participant has to know of a branch. The table of docs/guides/participants.md, written a second time, so that a mistake in the fence
 * cannot hide itself.
 */
enum Standing {
    /** No call has taken effect. */
    NEW,
    /** Try has put its hold. */
    HELD,
    /** Confirm has made it final. */
    CONFIRMED,
    /** Cancel has released it. */
    RELEASED,
    /** Cancel came first. */
    REFUSING;

    /** @throws IllegalStateException if no coordinator makes this call now */
    Standing after(Move move) {
        return switch (move) {
            case TRY -> this == NEW ? HELD : this;
            case CONFIRM -> {
                require(this == HELD || this == CONFIRMED, move);
                yield CONFIRMED;
            }
            case CANCEL -> {
                require(this != CONFIRMED, move);
                yield switch (this) {
                    case NEW -> REFUSING;
                    case HELD -> RELEASED;
                    case CONFIRMED, RELEASED, REFUSING -> this;
                };
            }
        };
    }

    private void require(boolean isLegal, Move move) {
        if (!isLegal) {
            throw new IllegalStateException("the coordinator never sends " + move + " to a branch in state " + this);
        }
    }

    /** The status that a call has to be answered with. */
    int answer(Move move) {
        return move == Move.TRY && (this == RELEASED || this == REFUSING) ? Replies.REFUSED : Replies.DONE;
    }
}
