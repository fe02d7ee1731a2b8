package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Members;
import io.holdfast.agent.protocol.Veto;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Spring ignores the isolation level of a transaction that joins that of a fence. */
public final class JoinedTransactions {

    private JoinedTransactions() {
    }

    /** @param definition Spring's {@code TransactionDefinition} */
    public static void requireLevelOf(Connection fenced, @Nullable Object definition) throws SQLException {
        if (definition == null) {
            return;
        }
        int level = (Integer) Members.get(definition, "getIsolationLevel");
        if (level > Connection.TRANSACTION_NONE && level != fenced.getTransactionIsolation()) {
            throw new IllegalStateException(Veto.refuse("the transaction " + Members.call(definition, "getName")
                    + " would run at the isolation level of its fence. Give the pool the declared level"));
        }
    }
}
