package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.hook.Spring;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/** The sessions and connections that Spring keeps while their xid is suspended. What they cache meanwhile returns to the transaction. Thread-safe. */
final class SuspendedSessions {

    private static final Set<Object> HOLDERS = Collections
            .synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private SuspendedSessions() {
    }

    static void beforeUnbind() {
        if (Seata.mode() == Seata.Mode.AT) {
            Spring.boundResources().stream().filter(SuspendedSessions::isHolder).forEach(HOLDERS::add);
        }
    }

    static boolean areInUse() {
        return !HOLDERS.isEmpty()
                && Spring.boundResources().stream().filter(SuspendedSessions::isHolder).anyMatch(HOLDERS::contains);
    }

    /** Other resources, such as the metadata of a repository method, outlive their transaction. */
    private static boolean isHolder(Object resource) {
        return resource.getClass().getName().endsWith("Holder");
    }
}
