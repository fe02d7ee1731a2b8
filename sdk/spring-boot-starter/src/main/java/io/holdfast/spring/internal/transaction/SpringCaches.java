package io.holdfast.spring.internal.transaction;

import java.util.ArrayList;
import java.util.List;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The cache annotations of a method that an operation calls take effect before its fence commits. This evicts what they have stored if it
 * rolls back, and repeats their evictions at the end, because another thread may have cached the old row in between.
 */
public final class SpringCaches implements SmartInitializingSingleton {

    private final ListableBeanFactory beans;

    public SpringCaches(ListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        for (CacheAspectSupport caching : beans.getBeansOfType(CacheAspectSupport.class, false, false).values()) {
            // It determines its resolver in the same phase.
            caching.afterSingletonsInstantiated();
            CacheResolver resolver = caching.getCacheResolver();
            if (resolver != null) {
                caching.setCacheResolver(call -> VerifiedTransactions.isRunning()
                        && TransactionSynchronizationManager.isSynchronizationActive()
                                ? resolver.resolveCaches(call).stream().map(SpringCaches::watched).toList()
                                : resolver.resolveCaches(call));
            }
        }
    }

    /** The transaction of this thread is only prepared by its commit, and may still be rolled back. */
    static void beforePrepare() {
        Evictions.ofTransaction().isPrepared = true;
    }

    private static Cache watched(Cache cache) {
        ProxyFactory proxy = new ProxyFactory(Cache.class, (MethodInterceptor) call -> {
            Evictions.ofTransaction().note(cache, call);
            return call.proceed();
        });
        proxy.setTarget(cache);
        return (Cache) proxy.getProxy(SpringCaches.class.getClassLoader());
    }

    /** Belongs to one transaction. */
    private static final class Evictions implements TransactionSynchronization {

        private final List<Runnable> always = new ArrayList<>();
        private final List<Runnable> afterRollback = new ArrayList<>();
        private boolean isPrepared;

        /** A cache may be updated when a future completes, on another thread. */
        static Evictions ofTransaction() {
            if (!TransactionSynchronizationManager.isSynchronizationActive()) {
                return new Evictions();
            }
            for (TransactionSynchronization callback : TransactionSynchronizationManager.getSynchronizations()) {
                if (callback instanceof Evictions evictions) {
                    return evictions;
                }
            }
            Evictions evictions = new Evictions();
            TransactionSynchronizationManager.registerSynchronization(evictions);
            return evictions;
        }

        void note(Cache cache, MethodInvocation call) {
            @Nullable
            Object[] arguments = call.getArguments();
            Object key = arguments.length == 0 ? null : arguments[0];
            String method = call.getMethod().getName();
            if (method.equals("clear") || method.equals("invalidate")) {
                always.add(cache::invalidate);
            } else if (key != null && method.startsWith("evict")) {
                always.add(() -> cache.evictIfPresent(key));
            } else if (key != null && arguments.length == 2) {
                // put, putIfAbsent, and the lookups with a loader
                afterRollback.add(() -> cache.evictIfPresent(key));
            }
        }

        /** Before the listeners of the application read the cache. */
        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void savepointRollback(Object savepoint) {
            afterRollback.forEach(Runnable::run);
        }

        @Override
        public void afterCompletion(int status) {
            always.forEach(Runnable::run);
            if (status != STATUS_COMMITTED || isPrepared) {
                afterRollback.forEach(Runnable::run);
            }
        }
    }
}
