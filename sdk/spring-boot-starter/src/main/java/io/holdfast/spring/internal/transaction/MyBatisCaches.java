package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.settings.Library;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.ibatis.cache.Cache;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactory;
import org.jspecify.annotations.Nullable;
import org.mybatis.spring.SqlSessionHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps uncommitted rows out of the second-level caches of MyBatis. It publishes what a transaction has read before the commit, which Holdfast
 * may still refuse, and MyBatis-Plus does so before each batch. Belongs to one transaction.
 */
public final class MyBatisCaches implements TransactionSynchronization {

    private final Set<Cache> published = new HashSet<>();
    private final Set<Cache> written = new HashSet<>();
    private final Map<Object, Long> updatesAtSavepoints = new WeakHashMap<>(0);
    private final boolean isXa;

    private MyBatisCaches(boolean isXa) {
        this.isXa = isXa;
    }

    /** @param isXa whether the commit of the transaction only prepares it */
    public static void register(boolean isXa) {
        if (Library.MYBATIS.isPresent() && TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new MyBatisCaches(isXa));
        }
    }

    /** A scope without a transaction, such as {@code NOT_SUPPORTED} or {@code afterCommit}, keeps one session, whose cache would hide what branches write. */
    public static void outdateSessions() {
        SessionCache.outdate(MyBatisCaches::clearSessions);
    }

    static void clearSessions() {
        for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
            if (resource instanceof SqlSessionHolder holder) {
                holder.getSqlSession().clearCache();
            }
        }
    }

    /** The resources with the sessions of this thread on some databases. Only they know which cached results their transaction has outdated. */
    static Map<Object, Object> sessionsOn(Predicate<DataSource> isIncluded) {
        Map<Object, Object> sessions = new HashMap<>(TransactionSynchronizationManager.getResourceMap());
        sessions.keySet().removeIf(key -> !(key instanceof SqlSessionFactory factory
                && isIncluded.test(factory.getConfiguration().getEnvironment().getDataSource())));
        return sessions;
    }

    private void before(Invocation writeOrCommit) {
        if (!(writeOrCommit.getArgs()[0] instanceof MappedStatement statement)) {
            written.addAll(ExecutorInternals.dropUnpublishedResults(writeOrCommit.getTarget()));
        } else if (statement.getCache() != null) {
            beforeWrite(statement);
        }
    }

    private void beforeWrite(MappedStatement statement) {
        if (isXa) {
            throw new IllegalStateException(statement.getId()
                    + " has a second-level cache, which MyBatis would update when"
                    + " the XA Try is prepared, before its outcome is known. Remove the cache from this mapper, or give"
                    + " the branch a Confirm and a Cancel");
        }
        written.add(statement.getCache());
    }

    /** Before MyBatis unbinds its sessions. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void savepoint(Object savepoint) {
        updatesAtSavepoints.put(savepoint, BatchesOfCaller.updatesOfThread());
    }

    /** A session would still return the rows that it has read since the savepoint. After an update it has no earlier ones. */
    @Override
    public void savepointRollback(Object savepoint) {
        if (!Library.MYBATIS_SPRING.isPresent()) {
            return;
        }
        if (updatesAtSavepoints.getOrDefault(savepoint, Long.MAX_VALUE) < BatchesOfCaller.updatesOfThread()) {
            clearSessions();
        } else {
            outdateSessions();
        }
    }

    @Override
    public void beforeCommit(boolean isReadOnly) {
        // The collection also has placeholders for ambiguous short names.
        TransactionSynchronizationManager.getResourceMap().keySet().stream().filter(SqlSessionFactory.class::isInstance)
                .flatMap(sessions -> Stream.of(((SqlSessionFactory) sessions).getConfiguration().getCaches().toArray()))
                .filter(Cache.class::isInstance).map(Cache.class::cast).forEach(published::add);
    }

    @Override
    public void afterCompletion(int status) {
        // MyBatis clears them before the commit, when another thread can still cache the old rows.
        written.forEach(Cache::clear);
        if (status != STATUS_COMMITTED) {
            published.forEach(Cache::clear);
        }
    }

    /** Reports the writes of cached mappers to the transaction of their thread, and withholds the results of its queries. */
    @Intercepts({@Signature(type = Executor.class, method = "update", args = {MappedStatement.class, Object.class}),
            @Signature(type = Executor.class, method = "commit", args = boolean.class)})
    public record CachedWrites(Configuration configuration) implements Interceptor {

        @Override
        public Object plugin(Object target) {
            return configuration.isCacheEnabled() && !configuration.getCacheNames().isEmpty()
                    ? Interceptor.super.plugin(target)
                    : target;
        }

        @Override
        public @Nullable Object intercept(Invocation invocation) throws Throwable {
            if (TransactionSynchronizationManager.isSynchronizationActive()) {
                for (TransactionSynchronization callback : TransactionSynchronizationManager.getSynchronizations()) {
                    if (callback instanceof MyBatisCaches caches) {
                        caches.before(invocation);
                    }
                }
            }
            return invocation.proceed();
        }
    }
}
