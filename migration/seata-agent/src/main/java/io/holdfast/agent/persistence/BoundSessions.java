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
final class BoundSessions {

    private static final String JPA = "org.springframework.orm.jpa.EntityManagerHolder";
    private static final String HIBERNATE = "org.springframework.orm.hibernate5.SessionHolder";
    private static final String MYBATIS = "org.mybatis.spring.SqlSessionHolder";

    private BoundSessions() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.onSeata("core.context.RootContext", namedOneOf("bind", "unbind"), BoundSessions::flush),
                Hook.onSeata("rm.GlobalLockTemplate", "execute", call -> beginGlobalLock()),
                Hook.onSeata("tm.DefaultTransactionManager", "begin", call -> begin()),
                Hook.onSeata("tm.api.DefaultGlobalTransaction", namedOneOf("commit", "rollback"),
                        BoundSessions::decide));
    }

    private static @Nullable Completion begin() {
        if (!persistenceContexts().isEmpty()) {
            throw new IllegalStateException(Veto.refuse("a global transaction cannot begin while an EntityManager or"
                    + " Hibernate Session is bound to the thread, because its entities would outlive a rollback."
                    + " Set spring.jpa.open-in-view=false, and begin outside SUPPORTS and NOT_SUPPORTED scopes that have used one"));
        }
        return null;
    }

    private static @Nullable Completion beginGlobalLock() {
        if (!CacheRules.locksAreGlobal() && (Spring.isInWritingTransaction() || !persistenceContexts().isEmpty())) {
            throw new IllegalStateException(Veto
                    .refuse("@GlobalLock cannot begin inside a Spring transaction or while an EntityManager is bound,"
                            + " because deferred writes would run without it. Put it on the outermost method, and set spring.jpa.open-in-view=false"));
        }
        return null;
    }

    /** A change belongs to the xid under which it was made, not to that of a later flush. */
    private static @Nullable Completion flush(Call call) {
        String next = call.arguments().length == 0 ? null : (String) call.arguments()[0];
        String current = Seata.xid();
        if (Objects.equals(current, next) || !Spring.isInWritingTransaction()) {
            return null;
        }
        try {
            flushEntities();
            return null;
        } catch (RuntimeException e) {
            Veto.cast(current == null ? Objects.requireNonNull(next) : current,
                    "pending JPA changes have failed when their thread changed its xid");
            if (next != null) {
                throw e;
            }
            // The thread must not keep its xid.
            return () -> {
                throw e;
            };
        }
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
        persistenceContexts().stream().filter(context -> (Boolean) Members.get(context, "isJoinedToTransaction"))
                .forEach(context -> Members.call(context, "flush"));
    }

    static void flushMyBatis() {
        sessions(MYBATIS, "getSqlSession").forEach(session -> Members.call(session, "flushStatements"));
    }

    private static void clearMyBatis() {
        sessions(MYBATIS, "getSqlSession").forEach(session -> Members.call(session, "clearCache"));
    }

    static List<Object> persistenceContexts() {
        return Stream.concat(sessions(JPA, "getEntityManager"), sessions(HIBERNATE, "getSession"))
                .collect(Collectors.toList());
    }

    private static Stream<Object> sessions(String holderClass, String getter) {
        return Spring.boundResources().stream()
                .filter(holder -> holder.getClass().getName().equals(holderClass))
                .map(holder -> Members.get(holder, getter));
    }
}
