package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.hook.Spring;
import io.holdfast.agent.persistence.BoundSessions;
import io.holdfast.agent.protocol.Veto;
import org.jspecify.annotations.Nullable;

/** The transactions of a thread that enters the engine. */
final class ThreadContext {

    private ThreadContext() {
    }

    /** Returns the code that restores the xid and the branch type. The engine can leave its own on the thread. */
    static Completion save() {
        String xid = Seata.xid();
        // The getter hides a type without an xid, and substitutes a default for a missing one.
        Object branchType = Members.call(Seata.context(), "unbindBranchType");
        bind(xid, branchType);
        return () -> bind(xid, branchType);
    }

    private static void bind(@Nullable String xid, @Nullable Object branchType) {
        if (xid == null) {
            Members.call(Seata.context(), "unbind");
        } else if (!xid.equals(Seata.xid())) {
            Members.call(Seata.context(), "bind", xid);
        }
        if (branchType == null) {
            Members.call(Seata.context(), "unbindBranchType");
        } else {
            Members.call(Seata.context(), "bindBranchType", branchType);
        }
    }

    static void requireNoTransaction(Object machine) {
        if (Seata.xid() != null) {
            throw new IllegalStateException(Veto.refuse("the state machine " + machine
                    + " cannot run inside a global transaction. Call the engine outside it."
                    + " If it is independent, or a calling state compensates it, unbind a forwarded xid until it returns"));
        }
        if (Spring.isInTransaction()) {
            throw new IllegalStateException(Veto.refuse("the state machine " + machine
                    + " cannot run inside a local transaction, whose rollback it would miss. Call the engine outside it, and in a listener with Spring's propagation NOT_SUPPORTED"));
        }
        if (BoundSessions.havePersistenceContext()) {
            throw new IllegalStateException(Veto.refuse("the state machine " + machine
                    + " cannot run while an EntityManager is bound to the thread, because its states would read stale entities. Set spring.jpa.open-in-view=false"));
        }
    }
}
