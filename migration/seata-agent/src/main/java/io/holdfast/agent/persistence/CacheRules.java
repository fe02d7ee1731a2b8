package io.holdfast.agent.persistence;

import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;

/** When a thread must keep away from a second-level cache. */
final class CacheRules {

    private CacheRules() {
    }

    static boolean writesCanBeUndone() {
        Seata.Mode mode = Seata.mode();
        return mode == Seata.Mode.AT || mode == Seata.Mode.XA;
    }

    static boolean locksAreGlobal() {
        return writesCanBeUndone() || Seata.requiresGlobalLock();
    }

    /** Unlike a global lock, that of an action ends with its local transaction. */
    static boolean reliesOnLocks() {
        return Seata.xid() != null || Seata.requiresGlobalLock() || FencedSessions.areActive();
    }

    static IllegalStateException refuseWrite(String write) {
        return new IllegalStateException(
                Veto.refuse(write + " affects a second-level cache, which would keep its values"
                        + " after a global rollback. Cache only data that global transactions do not write"));
    }
}
