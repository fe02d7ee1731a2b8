package io.holdfast.agent.xa;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** Replaces the transaction logic of the client's XA connections, whose defects differ by version, with a {@link Session}. */
final class ConnectionHooks {

    static final String BASE = "rm.datasource.xa.AbstractConnectionProxyXA";

    private static final String PROXY = "rm.datasource.xa.ConnectionProxyXA";
    private static final Map<Object, Session> SESSIONS = Collections.synchronizedMap(new WeakHashMap<>());

    @FunctionalInterface
    interface Operation {

        void run(Session session, Call call) throws SQLException;
    }

    private ConnectionHooks() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(DriverAdapters.hook(),
                Hook.onSeata(PROXY, "init", call -> () -> open(call)),
                Hook.onSeata("rm.datasource.xa.DataSourceProxyXA", ElementMatchers.named("getConnectionProxyXA")
                        .and(ElementMatchers.takesArguments(Connection.class)), call -> () -> afterWrapping(call)),
                replace("getAutoCommit", (session, call) -> call.returnInstead(session.isAutoCommit())),
                replace("setAutoCommit", (session, call) -> session.setAutoCommit((Boolean) call.argument(0))),
                replace("commit", (session, call) -> session.commit()),
                replace("rollback", (session, call) -> session.rollback()),
                replace("close", (session, call) -> session.close()),
                Hook.onSeata(BASE, "setTransactionIsolation", call -> inSession(call.target(), call,
                        (session, same) -> session.checkIsolation((Integer) call.argument(0)))),
                Hook.onSeata("integration.tx.api.interceptor.handler.CombineTransactionalInterceptorHandler",
                        "doInvoke", call -> refuseCombination()));
    }

    /** Does nothing for a connection outside a global transaction, as in phase 2. Returns no completion. */
    static @Nullable Completion inSession(Object proxy, Call call, Operation operation) throws SQLException {
        Session session = SESSIONS.get(proxy);
        if (session != null) {
            session.lock.lock();
            try {
                operation.run(session, call);
            } finally {
                session.lock.unlock();
            }
        }
        return null;
    }

    private static Hook replace(String method, Operation operation) {
        return Hook.onSeata(PROXY, method, call -> inSession(call.target(), call, (session, same) -> {
            call.returnInstead(null);
            operation.run(session, call);
        }));
    }

    private static void open(Call call) throws SQLException {
        String xid = (String) Members.field(call.target(), "xid");
        if (call.failure() != null) {
            // The client would leak it.
            ((Connection) Members.get(call.target(), "getWrappedConnection")).close();
        } else if (xid != null) {
            SESSIONS.put(call.target(), new Session(xid, new Lease(call.target())));
        }
    }

    /** The client would leak a connection whose driver it does not know. */
    private static void afterWrapping(Call call) throws SQLException {
        Throwable failure = call.failure();
        if (failure == null) {
            return;
        }
        Connection pooled = (Connection) call.argument(0);
        if (pooled.isClosed()) {
            return;
        }
        try (Connection closing = pooled) {
            DatabaseMetaData database = closing.getMetaData();
            throw new SQLException(Veto.refuse("Seata's client cannot open an XA connection with "
                    + database.getDriverName() + " "
                    + database.getDriverVersion()
                    + ". Put the proxy directly around a pool of MariaDB's driver, MySQL's Connector/J or pgjdbc"),
                    failure);
        }
    }

    private static @Nullable Completion refuseCombination() {
        if (Seata.mode() == Seata.Mode.XA) {
            throw new IllegalStateException(
                    Veto.refuse("@CombineTransactional makes local transactions share a snapshot, settings and"
                            + " the target of a routing data source. Use @Transactional on that method instead"));
        }
        return null;
    }
}
