package io.holdfast.spring.internal.transaction;

import io.holdfast.fence.internal.AbortedTransactions;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.jpa.EntitiesAfterCommit;
import io.holdfast.spring.internal.settings.Library;

/** Refuses the global transaction of a listener whose earlier writes in the ended database transaction are lost. */
public final class LostListenerWork {

    private LostListenerWork() {
    }

    /** Before a Saga, or a TCC without a database transaction. */
    public static void refuse() {
        requireStatementsKept();
        if (Library.HIBERNATE.isPresent()) {
            EntitiesAfterCommit.beforeRemoteEffect();
        }
    }

    /** Before a transactional caller, which may still merge the changed entities. */
    static void refuseUnlessMergeable() {
        requireStatementsKept();
        if (Library.HIBERNATE.isPresent()) {
            EntitiesAfterCommit.beforeNewTransaction();
        }
    }

    private static void requireStatementsKept() {
        if (Library.JDBC.isPresent()) {
            flushStatements();
            ListenerCommits.beforeGlobalTransaction();
        }
    }

    static void flushStatements() {
        if (BoundConnections.ofJdbcManagers().anyMatch(AbortedTransactions::hasLostWrites)) {
            throw new IllegalStateException(
                    "a transactional listener has continued after an SQL error, with which the database has discarded the"
                            + " writes of all listeners on that connection. Write with @Transactional(propagation = REQUIRES_NEW)");
        }
        MyBatisBatches.register();
        MyBatisBatches.runQueued();
        if (Library.MYBATIS_SPRING.isPresent()) {
            MyBatisCaches.outdateSessions();
        }
    }
}
