package io.holdfast.agent.statement;

import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.protocol.Veto;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;

/** Local transactions that the agent has rolled back, because a write lacked its undo log. Thread-safe. */
final class AbortedTransactions {

    /** The contexts of their connections. The client resets a context when its transaction ends. */
    private static final Set<Object> CONTEXTS = Collections
            .synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private AbortedTransactions() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.onSeata("rm.datasource.ConnectionContext", "reset", call -> () -> CONTEXTS.remove(call.target())),
                Hook.onSeata("rm.datasource.ConnectionProxy", "doCommit", call -> {
                    if (CONTEXTS.contains(Members.get(call.target(), "getContext"))) {
                        ((Connection) call.target()).rollback();
                        throw new SQLException(
                                Veto.refuse("this local transaction was rolled back after a failed or refused write"));
                    }
                    return null;
                }));
    }

    static void abort(Object connectionProxy) throws SQLException {
        CONTEXTS.add(Members.get(connectionProxy, "getContext"));
        ((Connection) Members.get(connectionProxy, "getTargetConnection")).rollback();
    }
}
