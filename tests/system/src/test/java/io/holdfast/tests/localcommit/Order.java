package io.holdfast.tests.localcommit;

import org.jspecify.annotations.Nullable;

/**
 * A request to the shop, and the payload of both branches.
 *
 * @param account the row in which each branch reserves one unit
 * @param window  where the order waits for the test; null if it does not
 */
record Order(long id, int account, Script script, @Nullable Window window) {

    /** The behavior of the business logic. Each failure follows the writes of its method. */
    enum Script {
        SUCCEEDS,
        STOCK_REJECTS,
        PAYMENT_REJECTS,
        PAYMENT_THROWS,
        CALLER_THROWS,
        /** The order violates a constraint when Hibernate flushes it after the body. */
        FLUSH_FAILS
    }
}
