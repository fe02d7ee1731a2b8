package io.holdfast.agent.connection;

import io.holdfast.agent.cache.Recent;
import io.holdfast.agent.handoff.RpcHandler;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * A decision through {@code reload(xid)}, as in a fallback or an aspect. The client unbinds the xid, so the rest of the method would commit outside the
 * transaction. Thread-safe.
 */
final class ReloadedDecisions {

    /** The transaction objects that have received {@code begin()}. */
    private static final Set<Object> BEGUN = Collections
            .synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    /** The xids that such a decision has unbound, because it may have been the end of their work. */
    private static final Recent<Boolean> UNBOUND = new Recent<>();

    private ReloadedDecisions() {
    }

    static Hook hook() {
        return Hook.onSeata(GlobalBoundaries.TRANSACTION, "begin", call -> {
            BEGUN.add(call.target());
            return null;
        });
    }

    /**
     * Whether the thread continues to work for the transaction, and something else will unbind its xid.
     *
     * @param isOfTemplate whether an annotated method of this process has begun the transaction
     */
    static boolean isByParticipant(Call decision, String xid, boolean isOfTemplate) {
        return !BEGUN.contains(decision.target()) && xid.equals(Seata.xid())
                && (ParticipantDecisions.hasOpenJoin(xid) || isOfTemplate
                        || ForwardedXid.received().equals(Optional.of(xid))
                        || RpcHandler.hasReceived(xid));
    }

    /** After a rollback, the server refuses the later branches. */
    static Completion ofParticipant(Call decision, String xid) {
        if (decision.name().equals("commit")) {
            throw new IllegalStateException(Veto.refuse("reload(xid).commit() would commit a transaction whose launcher"
                    + " can still fail. Commit on the object that has received begin(), or unbind a handed-over xid first"));
        }
        ParticipantDecisions.endJoin(xid);
        return Scope.KEPT_XID.enter();
    }

    static void ofLauncher(Call decision, String xid) {
        boolean isBound = xid.equals(Seata.xid());
        if (!BEGUN.contains(decision.target())) {
            if (isBound) {
                UNBOUND.add(xid, true);
            }
        } else if (!isBound && hasUnbound(xid)) {
            Veto.raiseIncident(xid, "a launcher has continued after reload(xid) had ended its transaction,"
                    + " so no rollback undoes its later writes. Throw an exception instead");
        }
    }

    static boolean hasUnbound(String xid) {
        return UNBOUND.get(xid) != null;
    }
}
