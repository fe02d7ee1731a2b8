package io.holdfast.agent.persistence;

import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.hook.Spring;
import io.holdfast.agent.protocol.Veto;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The sessions that Spring binds to a thread for longer than a local transaction. */
public final class BoundSessions {

    private static final String PENDING = "JPA changes are pending while their thread changes its xid. Flush or discard them first";
    private static final String JPA = "org.springframework.orm.jpa.EntityManagerHolder";
    private static final String HIBERNATE = "org.springframework.orm.hibernate5.SessionHolder";
    /** Since Spring 7. It can hold only a stateless session. */
    private static final String JPA_HIBERNATE = "org.springframework.orm.jpa.hibernate.SessionHolder";
    private static final String MYBATIS = "org.mybatis.spring.SqlSessionHolder";

    private BoundSessions() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.onSeata("core.context.RootContext", namedOneOf("bind", "unbind"), BoundSessions::rebind),
                Hook.onSeata("tm.api.DefaultGlobalTransaction", "suspend", call -> suspend()),
                Hook.onSeata("rm.GlobalLockTemplate", "execute", call -> beginGlobalLock()),
                Hook.onSeata("tm.DefaultTransactionManager", "begin", call -> begin()),
                Hook.onSeata("tm.api.DefaultGlobalTransaction", namedOneOf("commit", "rollback"),
                        BoundSessions::decide));
    }

    private static @Nullable Completion begin() {
        if (havePersistenceContext()) {
            throw new IllegalStateException(Veto.refuse("a global transaction cannot begin while an EntityManager or"
                    + " Hibernate Session is bound to the thread, because its entities would outlive a rollback."
                    + " Set spring.jpa.open-in-view=false, and begin outside SUPPORTS and NOT_SUPPORTED scopes that have used one"));
        }
        return null;
    }

    /** Whether an {@code EntityManager} or Hibernate session is bound to this thread. */
    public static boolean havePersistenceContext() {
        return !persistenceContexts().isEmpty();
    }

    private static @Nullable Completion beginGlobalLock() {
        if (!CacheRules.locksAreGlobal() && (Spring.isInWritingTransaction() || havePersistenceContext())) {
            throw new IllegalStateException(Veto
                    .refuse("@GlobalLock cannot begin inside a Spring transaction or while an EntityManager is bound,"
                            + " because deferred writes would run without it. Put it on the outermost method, and set spring.jpa.open-in-view=false"));
        }
        return null;
    }

    /** Refuses while the xid is still bound, so that a caller that continues stays in its transaction. */
    private static @Nullable Completion suspend() {
        if (Seata.xid() != null && !completeCascades()) {
            throw new IllegalStateException(Veto.refuse(PENDING));
        }
        return null;
    }

    /** A later flush would write a change under another xid. An early one would write what the application may still discard. */
    private static @Nullable Completion rebind(Call call) {
        String next = call.arguments().length == 0 ? null : (String) call.arguments()[0];
        String current = Seata.xid();
        if (Objects.equals(current, next) || completeCascades()) {
            return null;
        }
        Veto.cast(current == null ? Objects.requireNonNull(next) : current, PENDING);
        IllegalStateException refusal = new IllegalStateException(Veto.refuse(PENDING));
        // Otherwise, a caller that continues could commit outside its global transaction.
        joinedContexts().forEach(context -> Members.call(Members.get(context, "getTransaction"), "setRollbackOnly"));
        if (next != null) {
            throw refusal;
        }
        // The thread must not keep its xid.
        return () -> {
            throw refusal;
        };
    }

    /**
     * Returns false if other changes are pending. Recent versions of Hibernate find a new entity in an inverse association only during a flush,
     * which writes nothing else here.
     */
    private static boolean completeCascades() {
        if (havePendingChanges()) {
            return false;
        }
        if (Spring.isInWritingTransaction()) {
            flushableSessions().filter(BoundSessions::isIdle).forEach(session -> Members.call(session, "flush"));
        }
        return true;
    }

    /** An entity callback can suspend the xid too. */
    private static boolean isIdle(Object session) {
        Object context = Members.get(session, "getPersistenceContext");
        return !(Boolean) Members.get(context, "isFlushing") && (Integer) Members.get(context, "getCascadeLevel") == 0;
    }

    /** Includes the MyBatis batches of the global transaction. */
    public static boolean haveDeferredWrites(@Nullable String xid) {
        return havePendingChanges() || Spring.isInWritingTransaction() && MyBatisBatches.arePending(xid);
    }

    /** For objects that a failed attempt may have changed. */
    public static void expireCachedObjects() {
        MyBatisSessionCaches.expireAll();
    }

    /** Unlike a search for dirty entities, this ignores changes that the application never meant to store. */
    public static boolean haveQueuedEntities() {
        return persistenceContexts().stream().filter(context -> (Boolean) Members.get(context, "isOpen"))
                .map(context -> Members.get(context, "getDelegate"))
                .anyMatch(session -> Members.has(session, "getActionQueue")
                        && (Boolean) Members.get(Members.get(session, "getActionQueue"), "hasAnyQueuedActions"));
    }

    /** Within a Spring transaction that is read-only or has committed. */
    static boolean areNeverFlushed() {
        return havePersistenceContext()
                && (!Spring.isInWritingTransaction() || !joinedContexts().findAny().isPresent());
    }

    static boolean havePendingChanges() {
        return Spring.isInWritingTransaction() && joinedContexts().anyMatch(BoundSessions::isDirty);
    }

    private static boolean isDirty(Object context) {
        Object session = Members.get(context, "getDelegate");
        try {
            return !Members.has(session, "isDirty") || (Boolean) Members.get(session, "isDirty");
        } catch (RuntimeException e) {
            // A change is invalid.
            return true;
        }
    }

    private static Stream<Object> joinedContexts() {
        return persistenceContexts().stream()
                .filter(context -> (Boolean) Members.get(context, "isJoinedToTransaction"));
    }

    private static @Nullable Completion decide(Call call) {
        if (!String.valueOf(Members.field(call.target(), "role")).equals("Launcher")) {
            return null;
        }
        return () -> {
            if (call.name().equals("rollback") || call.failure() != null || !hasCommitted(call.target())) {
                clearMyBatis();
                persistenceContexts().stream().filter(context -> (Boolean) Members.get(context, "isOpen"))
                        .forEach(context -> Members.call(context, "clear"));
            }
        };
    }

    private static boolean hasCommitted(Object transaction) {
        return Arrays.asList("Committed", "Committing", "AsyncCommitting", "CommitRetrying")
                .contains(String.valueOf(Members.field(transaction, "status")));
    }

    static void flushEntities() {
        flushableSessions().forEach(session -> Members.call(session, "flush"));
    }

    /** Like a commit, this skips a session in manual mode. */
    private static Stream<Object> flushableSessions() {
        return joinedContexts().map(context -> Members.get(context, "getDelegate"))
                .filter(session -> !Members.has(session, "getHibernateFlushMode")
                        || !Members.get(session, "getHibernateFlushMode").toString().equals("MANUAL"));
    }

    static void flushMyBatis() {
        sessions(MYBATIS, "getSqlSession").forEach(session -> Members.call(session, "flushStatements"));
    }

    private static void clearMyBatis() {
        sessions(MYBATIS, "getSqlSession").forEach(session -> Members.call(session, "clearCache"));
    }

    static List<Object> persistenceContexts() {
        return Stream.of(sessions(JPA, "getEntityManager"), sessions(HIBERNATE, "getSession"),
                holders(JPA_HIBERNATE).filter(holder -> (Boolean) Members.get(holder, "hasSession"))
                        .map(holder -> Members.get(holder, "getSession")))
                .flatMap(sessions -> sessions).collect(Collectors.toList());
    }

    private static Stream<Object> sessions(String holderClass, String getter) {
        return holders(holderClass).map(holder -> Members.get(holder, getter));
    }

    private static Stream<Object> holders(String holderClass) {
        return Spring.boundResources().stream().filter(holder -> holder.getClass().getName().equals(holderClass))
                .map(Object.class::cast);
    }
}
