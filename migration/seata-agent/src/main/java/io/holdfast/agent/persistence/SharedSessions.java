package io.holdfast.agent.persistence;

import io.holdfast.agent.hook.Members;
import io.holdfast.agent.sql.Effect;

/** The JPA and MyBatis sessions of a fence, which outlive the local transactions that it merges. */
public final class SharedSessions {

    private SharedSessions() {
    }

    /** For a statement that would have had a session of its own. */
    public static void beforeSeparateStatement(Effect effect) {
        if (effect == Effect.WRITE) {
            MyBatisSessionCaches.expireAll();
        } else {
            MyBatisSessionCaches.expireUnlocked();
        }
    }

    /** Does for MyBatis what the begin or end of a transaction would have done. */
    public static void separateTransactions() {
        BoundSessions.flushMyBatis();
        MyBatisSessionCaches.expireAll();
    }

    public static boolean haveEntities() {
        return BoundSessions.persistenceContexts().stream().map(context -> Members.get(context, "getDelegate"))
                .anyMatch(session -> !Members.has(session, "getPersistenceContext")
                        || !LoadedEntity.allOf(session).isEmpty());
    }
}
