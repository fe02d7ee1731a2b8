package io.holdfast.examples.gateway;

import io.holdfast.examples.journal.OrderStatus;
import io.holdfast.examples.rest.Reply;
import java.util.List;

/**
 * The gateway's knowledge about an order.
 *
 * @param status   the outcome
 * @param reason why it was rejected or is unknown, else empty
 */
record Outcome(OrderStatus status, String reason) {

    /** Reasons given by participants; the coordinator adds its own text around them. */
    private static final List<String> BUSINESS_REASONS = List.of("insufficient_balance", "insufficient_stock",
            "coupon_not_usable", "injected_reject", "no_answer_to_try");

    static Outcome confirmed() {
        return new Outcome(OrderStatus.CONFIRMED, "");
    }

    static Outcome rejected(String reason) {
        return new Outcome(OrderStatus.REJECTED, reason);
    }

    static Outcome unknown(String reason) {
        return new Outcome(OrderStatus.UNKNOWN, reason);
    }

    /** Converts the state of the transaction to the outcome of the order. */
    static Outcome of(Reply.State transaction) {
        if (transaction.isConfirmed()) {
            return confirmed();
        }
        if (transaction.isCancelled()) {
            return rejected(BUSINESS_REASONS.stream().filter(transaction.reason()::contains).findFirst()
                    .orElse("taken_back_by_coordinator"));
        }
        return unknown("undecided");
    }
}
