package io.holdfast.examples.pay;

import io.holdfast.components.Sql;
import io.holdfast.examples.fault.SeededHash;
import io.holdfast.examples.participant.Delivery;
import io.holdfast.examples.participant.OrderTicket;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Wrong payments, one for each {@link io.holdfast.examples.fault.PlantedBug} of this service. */
final class PlantedEffects {
    private static final int DOUBLED_PERMILLE = 50;
    /** Long enough for other transactions to write in between. */
    private static final long THINKING_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private PlantedEffects() {
    }

    static void captureTwiceAtTimes(Connection connection, Delivery delivery) throws SQLException {
        PayService.capture(connection, delivery);
        if (SeededHash.permille(0, delivery.gid()) < DOUBLED_PERMILLE) {
            PayService.capture(connection, delivery);
        }
    }

    static void captureByReadingAndWriting(Connection connection, Delivery delivery) throws SQLException {
        OrderTicket ticket = delivery.ticket();
        long before = Sql.number(connection, "SELECT available_cent FROM account WHERE account_id = ?",
                ticket.merchantId());
        LockSupport.parkNanos(THINKING_NANOS);
        PayService.capture(connection, delivery);
        Sql.update(connection, "UPDATE account SET available_cent = ? WHERE account_id = ?",
                before + ticket.amountCent(), ticket.merchantId());
    }

    static void refundSomebodyElse(Connection connection, Delivery delivery) throws SQLException {
        OrderTicket ticket = delivery.ticket();
        String other = Sql.text(connection,
                "SELECT min(account_id) FROM account WHERE kind = 'user' AND account_id <> ?", ticket.payer());
        PayService.change(connection, delivery, other, ticket.amountCent(), 0);
        PayService.change(connection, delivery, ticket.merchantId(), -ticket.amountCent(), 0);
    }
}
