package io.holdfast.tests.localcommit;

import java.util.List;

/** A point in the life of an order at which a test can suspend it. */
enum Window {
    /** The caller holds a connection and has saved its order. */
    BEFORE_TRYS,
    AFTER_TRYS,
    /** The coordinator has prepared the transaction, and COMMIT has not been sent. */
    PREPARED,
    /** The database has executed COMMIT. The driver will never receive the response. */
    COMMIT_RESPONSE_LOST,
    /** The driver has returned from the commit, and the coordinator does not know yet. */
    COMMITTED,
    /** The coordinator has decided, and no Confirm has committed. */
    REPORTED;

    static final List<Window> AROUND_COMMIT = List.of(AFTER_TRYS, PREPARED, COMMIT_RESPONSE_LOST, COMMITTED, REPORTED);

    boolean isPrepared() {
        return compareTo(PREPARED) >= 0;
    }

    boolean isCommitted() {
        return compareTo(COMMIT_RESPONSE_LOST) >= 0;
    }
}
