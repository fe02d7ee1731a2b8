package io.holdfast.spring;

import java.util.List;
import java.util.stream.Stream;
import org.apache.ibatis.cache.Cache;
import org.apache.ibatis.session.SqlSessionFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Clears the second-level caches of MyBatis if a commit fails. MyBatis publishes what a transaction has read before the commit, and Holdfast
 * may still refuse that. Belongs to one transaction.
 */
final class MyBatisCaches implements TransactionSynchronization {

    private static final boolean HAS_MYBATIS = ClassUtils.isPresent("org.apache.ibatis.session.SqlSessionFactory",
            MyBatisCaches.class.getClassLoader());

    private List<Cache> published = List.of();

    private MyBatisCaches() {
    }

    static void register() {
        if (HAS_MYBATIS && TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new MyBatisCaches());
        }
    }

    /** Before MyBatis unbinds its sessions. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void beforeCommit(boolean isReadOnly) {
        // The collection also has placeholders for ambiguous short names.
        published = TransactionSynchronizationManager.getResourceMap().keySet().stream()
                .filter(SqlSessionFactory.class::isInstance)
                .flatMap(sessions -> Stream.of(((SqlSessionFactory) sessions).getConfiguration().getCaches().toArray()))
                .filter(Cache.class::isInstance).map(Cache.class::cast).toList();
    }

    @Override
    public void afterCompletion(int status) {
        if (status != STATUS_COMMITTED) {
            published.forEach(Cache::clear);
        }
    }
}
