package io.holdfast.spring.internal.transaction;

import io.holdfast.client.internal.caller.Refusals;
import io.holdfast.spring.internal.jdbc.SqlText;

/** Refuses SQL that asks for the outcome of the previous statement, if that may be one of Holdfast. Belongs to one connection. */
final class PreviousStatement {
    private boolean mayBeOwnQuery;
    private boolean mayBeOwnWrite;

    void afterOwnQuery() {
        mayBeOwnQuery = true;
    }

    void afterOwnWrite() {
        mayBeOwnWrite = true;
    }

    /** @param sql the next statement of the application */
    void check(String sql) {
        if (mayBeOwnQuery && SqlText.readsFoundRows(sql)) {
            throw Refusals.lasting(new IllegalStateException(
                    "FOUND_ROWS() follows the start of a global transaction or a local branch, which run queries on the same"
                            + " connection. Read it directly after its query"));
        }
        mayBeOwnQuery &= !SqlText.mayReturnRows(sql) || SqlText.mayChangeData(sql);
        if (mayBeOwnWrite && SqlText.readsDiagnostics(sql)) {
            throw Refusals.lasting(new IllegalStateException(
                    "a query for ROW_COUNT() or warnings follows the start of a global transaction, a branch call or a request,"
                            + " for which Holdfast writes on the same connection. Read it directly after its statement"));
        }
        mayBeOwnWrite = false;
    }
}
