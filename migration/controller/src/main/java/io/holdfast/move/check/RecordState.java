package io.holdfast.move.check;

import io.holdfast.router.engine.Status;
import org.jspecify.annotations.Nullable;

/** How far an engine knows a transaction, in the words of the journal. */
enum RecordState {
    /** It does not know the gid. */
    INIT,
    /** Nothing is decided. */
    WRITING,
    /** Decided, with calls that are still owed. */
    VERIFYING,
    /** The engine does not answer. */
    RETRY_VERIFY,
    COMMITTED,
    ROLLED_BACK;

    /** @param status null if there is no answer */
    static RecordState of(@Nullable Status status) {
        if (status == null) {
            return RETRY_VERIFY;
        }
        return switch (status) {
            case UNKNOWN -> INIT;
            case UNDECIDED -> WRITING;
            case COMMITTING, ROLLING_BACK -> VERIFYING;
            case COMMITTED -> COMMITTED;
            // Nothing more will happen, as after a roll-back. Why it is broken is told to a person.
            case ROLLED_BACK, BROKEN -> ROLLED_BACK;
        };
    }
}
