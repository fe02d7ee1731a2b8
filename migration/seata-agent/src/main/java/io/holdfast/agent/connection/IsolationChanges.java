package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/** MariaDB and MySQL apply a new isolation level only to the next local transaction, but their drivers report it at once. Thread-safe. */
final class IsolationChanges {

    private static final Set<Connection> BEGUN = Collections
            .synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private IsolationChanges() {
    }

    static Hook hook() {
        return Hook.on(Driver.connections(), named("setTransactionIsolation"), call -> {
            Connection connection = Driver.of(call.type()).identity((Connection) call.target());
            if (Participation.current() != Participation.NONE && BEGUN.contains(connection)
                    && !call.argument(0).equals(connection.getTransactionIsolation())) {
                throw refusal();
            }
            return null;
        });
    }

    /** For each statement of a global transaction or its phase 2 on these databases. */
    static void check(Connection connection, Tokens sql, Effect effect) throws SQLException {
        boolean isInXaBranch = Scope.XA_TEMPLATE.isEntered();
        if (sql.is(0, "set")) {
            if ((isInXaBranch || BEGUN.contains(connection)) && (sql.contains("isolation", "level")
                    || sql.mentions("tx_isolation") || sql.mentions("transaction_isolation"))) {
                throw refusal();
            }
        } else if (effect == Effect.END && !sql.contains("to")) {
            endLocalTransaction(connection);
        } else if (Participation.current() != Participation.XA && !connection.getAutoCommit()
                && (effect != Effect.NONE || Tables.isBusinessQuery(sql))) {
            BEGUN.add(connection);
        }
    }

    static void endLocalTransaction(Connection connection) {
        BEGUN.remove(connection);
    }

    private static SQLException refusal() {
        return new SQLException(Veto.refuse("a new isolation level would not apply to the running local transaction,"
                + " which a fence or an XA branch begins before your code. Give the pool that level"));
    }
}
