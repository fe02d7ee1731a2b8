package io.holdfast.examples.gateway;

import io.holdfast.examples.market.OrderRequest;
import java.util.Optional;

/** Makes transactions of orders, and finds out what became of them. Implementations are thread-safe. */
interface Placement {

    /** @param gid for the transaction, if the placement does not choose one */
    Outcome place(OrderRequest request, String gid) throws InterruptedException;

    /** The outcome of a request; empty if nothing is known about it. */
    Optional<Outcome> ask(String requestId, String gid) throws InterruptedException;
}
