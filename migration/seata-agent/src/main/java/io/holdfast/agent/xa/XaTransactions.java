package io.holdfast.agent.xa;

import io.holdfast.agent.client.Member;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Repair;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the transaction logic of the client's XA connections with a {@link Session}. Depending on its version, the client commits the rest
 * of a branch that a timeout has rolled back, returns an open branch to the pool, where it swallows the writes of other requests, ignores a
 * local rollback or extends it to committed work, and lets the global transaction commit after a failed prepare.
 *
 * <p>The branch is still prepared where the client would prepare it. The client completes a branch that has left its connection.
 */
public final class XaTransactions {

    private static final String PROXY = "rm.datasource.xa.ConnectionProxyXA";
    private static final Member XID = Member.field("xid");
    private static final Member POOLED = Member.field("originalConnection");
    private static final Member XA_RESOURCE = Member.field("xaResource");
    private static final Member IS_COMBINED = Member.field("combine");
    /** By proxy, to which a session therefore keeps no reference. */
    private static final Map<Object, Session> SESSIONS = Collections.synchronizedMap(new WeakHashMap<>());

    private XaTransactions() {
    }

    public static Repair repair() {
        return Repair.of("XA transactions",
                Hook.on(PROXY, "init", call -> () -> open(call)),
                Hook.on(PROXY, "getAutoCommit",
                        call -> run(call.target(), session -> call.returnInstead(session.isAutoCommit()))),
                Hook.on(PROXY, "setAutoCommit",
                        call -> replace(call, session -> session.setAutoCommit((Boolean) call.argument(0)))),
                Hook.on(PROXY, "commit", call -> end(call, Session::commit)),
                Hook.on(PROXY, "rollback", call -> end(call, Session::rollback)),
                Hook.on(PROXY, "close", call -> end(call, Session::close)),
                Hook.on("rm.datasource.xa.AbstractConnectionProxyXA", "setSavepoint",
                        call -> run(call.target(), Session::beforeStatement)),
                Hook.on("rm.datasource.xa.ExecuteTemplateXA", "execute",
                        call -> run(call.argument(0), Session::beforeStatement)),
                Hook.on("tm.DefaultTransactionManager", "commit", XaTransactions::beforeGlobalCommit),
                Hook.on("rm.datasource.xa.ResourceManagerXA", "finishBranch", XaTransactions::phaseTwo));
    }

    /** The connections of phase 2 have no xid, and get no session. */
    private static void open(Call call) throws SQLException {
        Object proxy = call.target();
        String xid = (String) XID.call(proxy);
        if (xid == null || call.failure() != null) {
            return;
        }
        Connection pooled = (Connection) POOLED.get(proxy);
        try {
            SESSIONS.put(proxy, new Session(xid, new Source(call.client(), proxy, pooled), Lease.of(pooled),
                    (XAResource) XA_RESOURCE.get(proxy)));
        } catch (SQLException e) {
            pooled.close();
            throw e;
        }
    }

    /** Within {@code @CombineTransactional}, the client rightly ignores these calls until the annotated method ends. */
    private static @Nullable Completion end(Call call, Session.Operation operation) throws SQLException {
        boolean isCombined = IS_COMBINED.existsIn(call.target()) && (Boolean) IS_COMBINED.get(call.target());
        return isCombined ? null : replace(call, operation);
    }

    private static @Nullable Completion replace(Call call, Session.Operation operation) throws SQLException {
        return run(call.target(), session -> {
            call.returnInstead(null);
            operation.apply(session);
        });
    }

    private static @Nullable Completion run(Object proxy, Session.Operation operation) throws SQLException {
        Session session = SESSIONS.get(proxy);
        if (session != null) {
            session.run(operation);
        }
        return null;
    }

    private static @Nullable Completion beforeGlobalCommit(Call call) {
        for (Session session : BusySessions.of((String) call.argument(0))) {
            try {
                session.run(Session::beforeGlobalCommit);
            } catch (SQLException e) {
                // The session has reported the failure, so the server decides. The client would retry after an exception.
                Logger.getLogger(XaTransactions.class.getName()).log(Level.WARNING, e.getMessage(), e);
            }
        }
        return null;
    }

    private static @Nullable Completion phaseTwo(Call call) throws SQLException {
        Decision decision = (Boolean) call.argument(0) ? Decision.COMMIT : Decision.ROLLBACK;
        long branchId = (Long) call.argument(3);
        for (Session candidate : BusySessions.thatMayHave((String) call.argument(2), branchId)) {
            candidate.run(session -> {
                BranchStatus status = session.complete(branchId, decision);
                if (status != null) {
                    call.returnInstead(status.in(call.client()));
                }
            });
        }
        return null;
    }
}
