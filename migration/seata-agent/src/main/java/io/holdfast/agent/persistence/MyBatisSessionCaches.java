package io.holdfast.agent.persistence;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.temporal.Temporal;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Expires the results that a session has cached before an AT write or locking read or the binding of an xid, or only because of a fence or of a Spring scope
 * without a transaction. Simple values are read
 * again. Objects are refused, because the application may have changed them, and a second copy would lose that change.
 */
final class MyBatisSessionCaches {
    private static final Pattern LOCK = Pattern.compile("\\bfor\\s+update\\b", Pattern.CASE_INSENSITIVE);
    /** The executors whose results have expired since the last such event. Null before the first one. */
    private static final ThreadLocal<@Nullable Set<Object>> EXPIRED = new ThreadLocal<>();
    /** The results that each executor has read under a lock. Another lock does not outdate those. */
    private static final ThreadLocal<Map<Object, Set<Object>>> LOCKED = ThreadLocal.withInitial(WeakHashMap::new);

    /** Takes the place of a result until MyBatis clears its cache. Nested selects read it without a query. */
    private static final class ExpiredObjects extends AbstractList<Object> {
        @Override
        public Object get(int index) {
            throw refusal();
        }

        @Override
        public int size() {
            throw refusal();
        }
    }

    private MyBatisSessionCaches() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.onSeata("core.context.RootContext", namedOneOf("bind", "bindGlobalLockFlag"),
                        call -> MyBatisSessionCaches::expireAll),
                Hook.onSeata("rm.datasource.exec.SelectForUpdateExecutor", "doExecute",
                        call -> MyBatisSessionCaches::expireUnlocked),
                // A session clears its cache only for its own writes.
                Hook.onSeata("rm.datasource.exec.AbstractDMLBaseExecutor", "doExecute",
                        call -> MyBatisSessionCaches::expireAll),
                Hook.on(named("org.apache.ibatis.executor.BaseExecutor"),
                        named("query").and(takesArguments(6)).or(named("queryCursor")), MyBatisSessionCaches::query));
    }

    static void expireAll() {
        LOCKED.remove();
        expireUnlocked();
    }

    private static void expireUnlocked() {
        EXPIRED.set(Collections.newSetFromMap(new WeakHashMap<>()));
    }

    private static @Nullable Completion query(Call call) throws SQLException {
        Object executor = call.target();
        if (FencedSessions.areUndeclared() || CacheRules.locksAreGlobal() && isInAutoCommit(executor)) {
            expireAll();
        }
        // Nested selects need the cache to resolve circular references.
        if (EXPIRED.get() == null || !Objects.equals(Members.field(executor, "queryStack"), 0)
                || (Boolean) Members.get(executor, "isClosed")) {
            return null;
        }
        boolean locks = call.name().equals("query")
                && LOCK.matcher((String) Members.get(call.argument(5), "getSql")).find();
        Map<Object, Object> results = resultsOf(executor);
        if (Objects.requireNonNull(EXPIRED.get()).add(executor) || locks && Seata.isAt()) {
            Set<Object> locked = LOCKED.get().getOrDefault(executor, Collections.emptySet());
            results.values().removeIf(MyBatisSessionCaches::hasOnlyValues);
            results.replaceAll((key, result) -> locked.contains(result) ? result : new ExpiredObjects());
        }
        return () -> {
            if (call.result() instanceof ExpiredObjects) {
                throw refusal();
            }
            if (locks) {
                Set<Object> locked = Collections.newSetFromMap(new IdentityHashMap<>());
                locked.addAll(results.values());
                LOCKED.get().put(executor, locked);
            }
        };
    }

    /** Another branch of the same global transaction can then change a row that the session has locked. */
    private static boolean isInAutoCommit(Object executor) throws SQLException {
        Object transaction = Members.field(executor, "transaction");
        Object connection = transaction != null && Members.has(transaction, "connection")
                ? Members.field(transaction, "connection")
                : null;
        return connection instanceof Connection && ((Connection) connection).getAutoCommit();
    }

    @SuppressWarnings("unchecked")
    private static Map<Object, Object> resultsOf(Object executor) {
        return (Map<Object, Object>) Objects
                .requireNonNull(Members.field(Objects.requireNonNull(Members.field(executor, "localCache")), "cache"));
    }

    private static boolean hasOnlyValues(Object result) {
        return result instanceof List && !(result instanceof ExpiredObjects) && ((List<?>) result).stream()
                .allMatch(row -> row == null
                        || Stream.of(String.class, Number.class, Boolean.class, Enum.class, UUID.class, Temporal.class)
                                .anyMatch(type -> type.isInstance(row)));
    }

    private static IllegalStateException refusal() {
        return new IllegalStateException(
                Veto.refuse(
                        "MyBatis would return an object that it has cached before a lock, a write, an xid or a retry, or outside @Transactional."
                                + " Keep the first result, or give the query flushCache=true"));
    }
}
