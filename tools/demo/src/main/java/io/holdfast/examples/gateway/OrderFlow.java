package io.holdfast.examples.gateway;

import io.holdfast.examples.participant.OrderTicket;

/** Places an order by a kind of transaction. Implementations are thread-safe. */
@FunctionalInterface
interface OrderFlow {
    /** Continues the transaction from its present state as far as possible, and returns the outcome. */
    Outcome place(String gid, OrderTicket ticket) throws InterruptedException;
}
