package io.holdfast.agent.table;

import io.holdfast.agent.protocol.Veto;
import java.sql.SQLException;

/** Refuses a statement. Creating one vetoes the global transaction of this thread, if any. */
final class Refusal extends SQLException {

    private static final long serialVersionUID = 1;

    Refusal(String reason) {
        super(Veto.refuse(reason));
    }
}
