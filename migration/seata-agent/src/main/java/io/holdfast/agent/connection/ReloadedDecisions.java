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
import org.jspecify.annotations.Nullable;

/**
 * A decision through {@code reload(xid)}, as in a fallback. The client unbinds the xid, so the rest of the method would commit outside the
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

    /** @param isOfTemplate whether an annotated method of this process has begun the transaction, and will unbind it */
    static @Nullable Completion enter(Call decision, String xid, boolean isOfTemplate) {
        if (hasBegun(decision.target())) {
            if (hasUnbound(xid) && !xid.equals(Seata.xid())) {
                Veto.raiseIncident(xid, "a launcher has continued after reload(xid) had ended its transaction,"
                        + " so no rollback undoes its later writes. Throw an exception instead");
            }
            return null;
        }
        if (!xid.equals(Seata.xid())) {
            return null;
        }
        if (isOfTemplate || ForwardedXid.received().equals(Optional.of(xid)) || RpcHandler.hasReceived(xid)) {
            // The server then refuses the later branches.
            return Scope.KEPT_XID.enter();
        }
        UNBOUND.add(xid, true);
        return null;
    }

    static boolean hasBegun(Object transaction) {
        return BEGUN.contains(transaction);
    }

    static boolean hasUnbound(String xid) {
        return UNBOUND.get(xid) != null;
    }
}
