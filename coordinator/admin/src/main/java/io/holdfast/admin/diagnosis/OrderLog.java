package io.holdfast.admin.diagnosis;

import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.operations.OperatorCommand;
import io.holdfast.runtime.call.LogFields;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the orders of operators. The audit trail has them too, but is deleted with the transaction. */
public final class OrderLog {

    private static final Logger LOG = LoggerFactory.getLogger(OrderLog.class);

    private OrderLog() {
    }

    /** Logs an order for one transaction; returns {@code done}. */
    public static Reply.Done done(Command.Operate order, Reply.Done done) {
        LogFields.about(done.transaction(), LOG.atInfo())
                .addKeyValue("action", order.action().name().toLowerCase(Locale.ROOT))
                .addKeyValue("actor", order.actor()).addKeyValue("reason", order.reason())
                .addKeyValue("changed", done.changed())
                .log("an operator issued a command");
        return done;
    }

    /** Logs an order for all transactions that match a filter. */
    static void done(OperatorCommand order, int applied, int refused) {
        LOG.atInfo().addKeyValue("action", order.action().name().toLowerCase(Locale.ROOT))
                .addKeyValue("actor", order.actor()).addKeyValue("reason", order.reason())
                .addKeyValue("transactions", applied).addKeyValue("refusedOrders", refused)
                .log("an operator issued a command for many transactions");
    }
}
