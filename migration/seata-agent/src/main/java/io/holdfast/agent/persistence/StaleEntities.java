package io.holdfast.agent.persistence;

import static net.bytebuddy.matcher.ElementMatchers.nameStartsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.protocol.Veto;
import java.lang.ref.WeakReference;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a locking read of a row whose entity has older values, because Hibernate keeps those. It starts from the rows that the client
 * has locked or written, and so covers each form of the read, also by other frameworks on the same connection. Thread-safe.
 */
final class StaleEntities {

    private static final String EXECUTORS = "rm.datasource.exec.";
    /** The session that uses each AT connection. */
    private static final Map<Object, WeakReference<Object>> SESSIONS = Collections.synchronizedMap(new WeakHashMap<>());
    private static final ThreadLocal<@Nullable Object> PREPARING_SESSION = new ThreadLocal<>();
    /** The client's keys for each attempt of the running locking read. */
    private static final ThreadLocal<@Nullable List<Object>> ATTEMPTS = new ThreadLocal<>();

    private StaleEntities() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(named("org.hibernate.engine.jdbc.internal.StatementPreparerImpl"), nameStartsWith("prepare"),
                        StaleEntities::prepare),
                Hook.on(namedOneOf("org.hibernate.event.internal.AbstractLockUpgradeEventListener",
                        "org.hibernate.loader.ast.internal.LoaderHelper"), named("upgradeLock"),
                        StaleEntities::upgradeLock),
                Hook.onSeata("rm.datasource.AbstractConnectionProxy", "prepareStatement", StaleEntities::noteSession),
                Hook.onSeata(EXECUTORS + "SelectForUpdateExecutor", "doExecute", StaleEntities::lock),
                Hook.onSeata(EXECUTORS + "BaseTransactionalExecutor", "buildLockKey", StaleEntities::noteKeys));
    }

    private static @Nullable Completion prepare(Call call) {
        if (!CacheRules.locksAreGlobal()) {
            return null;
        }
        Object coordinator = Objects.requireNonNull(Members.field(call.target(), "jdbcCoordinator"));
        PREPARING_SESSION.set(Members.get(coordinator, "getJdbcSessionOwner"));
        return PREPARING_SESSION::remove;
    }

    private static @Nullable Completion noteSession(Call call) {
        Object session = PREPARING_SESSION.get();
        if (session != null) {
            SESSIONS.put(call.target(), new WeakReference<>(session));
        }
        return null;
    }

    private static @Nullable Completion noteKeys(Call call) {
        List<Object> attempts = ATTEMPTS.get();
        if (attempts != null) {
            attempts.add(call.argument(0));
        } else if (!EntityUpdates.isFlushing()) {
            sessionOf(call.target()).ifPresent(session -> {
                LockedRows written = new LockedRows(call.argument(0));
                LoadedEntity.allOf(session).stream().filter(written::mayInclude).forEach(LoadedEntity::markBypassed);
            });
        }
        return null;
    }

    private static Optional<Object> sessionOf(Object executor) {
        Object statement = Objects.requireNonNull(Members.field(executor, "statementProxy"));
        return Optional.ofNullable(SESSIONS.get(Members.get(statement, "getConnectionProxy"))).map(WeakReference::get)
                .filter(session -> (Boolean) Members.get(session, "isOpen"));
    }

    private static @Nullable Completion lock(Call call) {
        Object session = sessionOf(call.target()).orElse(null);
        if (session == null) {
            return null;
        }
        List<Object> attempts = new ArrayList<>();
        ATTEMPTS.set(attempts);
        return () -> {
            ATTEMPTS.remove();
            if (call.failure() == null) {
                requireCurrent(session, new LockedRows(attempts.get(attempts.size() - 1)));
            }
        };
    }

    private static void requireCurrent(Object session, LockedRows rows) throws SQLException {
        // Outside a transaction, a row cannot be compared, and another branch of the global one may have changed it.
        boolean isComparable = (Boolean) Members.get(session, "isTransactionInProgress");
        for (LoadedEntity entity : LoadedEntity.allOf(session)) {
            boolean isStale = entity.wasUpdatedWhileStale() || !isComparable;
            if ((isStale || entity.canBeStale()) && rows.mayInclude(entity)
                    && (isStale || !entity.staleProperties().isEmpty())) {
                throw new SQLException(refuse(entity));
            }
        }
    }

    /** Hibernate may send no statement to lock a row that it has updated. */
    private static @Nullable Completion upgradeLock(Call call) {
        if (CacheRules.locksAreGlobal() && LoadedEntity.locksRow(Members.get(call.argument(2), "getLockMode"))) {
            LoadedEntity entity = LoadedEntity.of(call.argument(3), call.argument(0));
            if (entity.wasUpdatedWhileStale()) {
                throw new IllegalStateException(refuse(entity));
            }
        }
        return null;
    }

    private static String refuse(LoadedEntity entity) {
        return Veto.refuse("a locked row may have changed since the session loaded its entity " + entity.name()
                + ", and Hibernate would keep the old values."
                + " Make the locking read the first load of the entity, or detach the entity before it");
    }
}
