package io.holdfast.examples.participant;

import java.sql.Connection;
import java.sql.SQLException;

/** The effect of an operation in the participant's own database: plain business code, which ignores retries and races. */
@FunctionalInterface
public interface LocalEffect {
    /**
     * Applies the effect.
     *
     * @param connection within the transaction of the fence, which commits it or rolls it back
     * @throws RejectedException if business rules forbid it
     */
    void apply(Connection connection, Delivery delivery) throws SQLException, RejectedException;
}
