package io.holdfast.runtime.call;

import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the commands of operators. The audit trail has them too, but is deleted with the transaction. */
public final class CommandLog {

    private static final Logger LOG = LoggerFactory.getLogger(CommandLog.class);

    private CommandLog() {
    }

    /** Logs a command for one transaction; returns {@code done}. */
    public static Reply.Done done(Command.Operate command, Reply.Done done) {
        LogFields.about(done.transaction(), LOG.atInfo())
                .addKeyValue("action", command.action().name().toLowerCase(Locale.ROOT))
                .addKeyValue("actor", command.actor()).addKeyValue("reason", command.reason())
                .addKeyValue("changed", done.changed())
                .log("an operator issued a command");
        return done;
    }

    /** Logs a command for all transactions that match a filter. */
    public static void done(Command.OperatorAction action, String actor, String reason, int applied, int refused) {
        LOG.atInfo().addKeyValue("action", action.name().toLowerCase(Locale.ROOT))
                .addKeyValue("actor", actor).addKeyValue("reason", reason)
                .addKeyValue("transactions", applied).addKeyValue("refusedOrders", refused)
                .log("an operator issued a command for many transactions");
    }
}
