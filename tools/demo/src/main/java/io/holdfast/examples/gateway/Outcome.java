package io.holdfast.examples.gateway;

import io.holdfast.examples.rest.Reply;
import java.util.List;

/**
 * The gateway's knowledge about an order.
 *
 * @param told   the outcome
 * @param reason why it was rejected or is unknown, else empty
 */
record Outcome(Told told, String reason) {
    /** The possible outcomes. */
    enum Told {
        CONFIRMED, REJECTED, UNKNOWN
    }

    /** Reasons given by participants; the coordinator adds its own text around them. */
    private static final List<String> BUSINESS_REASONS = List.of("insufficient_balance", "insufficient_stock",
            "coupon_not_usable", "injected_reject", "no_answer_to_try");

    static Outcome confirmed() {
        return new Outcome(Told.CONFIRMED, "");
    }

    static Outcome rejected(String reason) {
        return new Outcome(Told.REJECTED, reason);
    }

    static Outcome unknown(String reason) {
        return new Outcome(Told.UNKNOWN, reason);
    }

    /** Converts the state of the transaction to the outcome of the order. */
    static Outcome of(Reply.State transaction) {
        if (transaction.isConfirmed()) {
            return confirmed();
        }
        if (transaction.isTakenBack()) {
            return rejected(BUSINESS_REASONS.stream().filter(transaction.reason()::contains).findFirst()
                    .orElse("taken_back_by_coordinator"));
        }
        return unknown("undecided");
    }
}
