package io.holdfast.examples.participant;

import io.holdfast.fence.FenceResult;
import java.sql.SQLException;

/** The data of a participant behind a fence. Implementations are thread-safe. */
@FunctionalInterface
public interface FencedStore {
    /**
     * Applies the effect and records it in one step, unless the fence forbids it.
     *
     * @throws RejectedException if business rules forbid it; nothing has changed
     * @throws SQLException      if it is unknown whether anything has changed
     */
    FenceResult deliver(Delivery delivery, Route route) throws SQLException, RejectedException;
}
