package io.holdfast.move.check;

import io.holdfast.router.internal.journal.RowState;
import org.jspecify.annotations.Nullable;

/** What follows from a row of the journal and the record of its engine. */
enum Action {
    /** All is said. */
    NOTHING,
    /** Make the row: a caller bypasses the library, or the database has lost it. */
    ADOPT,
    /** Once it is old enough, make the gid unusable, and close the row. */
    VOID,
    /** Look again soon. */
    WAIT,
    /** Close the row with the decision of the engine. */
    CLOSE,
    /** Nothing if both say the same; else a person. */
    COMPARE,
    /** The engine contradicts the journal. */
    REVIEW;

    /** One line for each state of a row, the first for none; one column for each {@link RecordState}. */
    private static final Action[][] TABLE = {
            {NOTHING, ADOPT, ADOPT, NOTHING, ADOPT, ADOPT},
            {VOID, WAIT, CLOSE, WAIT, CLOSE, CLOSE},
            {VOID, WAIT, CLOSE, WAIT, CLOSE, CLOSE},
            {VOID, WAIT, CLOSE, WAIT, CLOSE, CLOSE},
            {REVIEW, REVIEW, COMPARE, NOTHING, NOTHING, REVIEW},
            {NOTHING, REVIEW, COMPARE, NOTHING, REVIEW, NOTHING}};

    /** @param row null if there is none */
    static Action of(@Nullable RowState row, RecordState found) {
        return TABLE[row == null ? 0 : row.ordinal() + 1][found.ordinal()];
    }
}
