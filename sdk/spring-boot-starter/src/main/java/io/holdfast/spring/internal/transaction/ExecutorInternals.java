package io.holdfast.spring.internal.transaction;

import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.ibatis.cache.Cache;
import org.apache.ibatis.cache.TransactionalCacheManager;
import org.apache.ibatis.cache.decorators.TransactionalCache;
import org.apache.ibatis.cache.impl.PerpetualCache;
import org.apache.ibatis.executor.BaseExecutor;
import org.apache.ibatis.executor.CachingExecutor;
import org.apache.ibatis.plugin.Plugin;
import org.springframework.util.ReflectionUtils;

/** Reaches the caches of a MyBatis executor, which have no API. Nothing happens to an executor that an unknown kind of plugin hides. */
final class ExecutorInternals {
    private static final Field TARGET = field(Plugin.class, "target");
    private static final Field DELEGATE = field(CachingExecutor.class, "delegate");
    private static final Field RESULTS = field(BaseExecutor.class, "localCache");
    private static final Field OUTPUTS = field(BaseExecutor.class, "localOutputParameterCache");
    private static final Field MANAGER = field(CachingExecutor.class, "tcm");
    private static final Field CACHES = field(TransactionalCacheManager.class, "transactionalCaches");
    private static final Field INVALIDATES = field(TransactionalCache.class, "clearOnCommit");
    private static final Field UNPUBLISHED = field(TransactionalCache.class, "entriesToAddOnCommit");

    private ExecutorInternals() {
    }

    /** For a new executor. */
    static void replaceSessionCaches(Object executor, Supplier<PerpetualCache> replacement) {
        Object plain = withoutPlugins(executor);
        if ((plain instanceof CachingExecutor ? read(DELEGATE, plain) : plain) instanceof BaseExecutor base) {
            ReflectionUtils.setField(RESULTS, base, replacement.get());
            ReflectionUtils.setField(OUTPUTS, base, replacement.get());
        }
    }

    /** Its next commit adds nothing to second-level caches. Returns those that it will invalidate. */
    static List<Cache> dropUnpublishedResults(Object executor) {
        List<Cache> invalidated = new ArrayList<>();
        if (withoutPlugins(executor) instanceof CachingExecutor caching) {
            ((Map<?, ?>) read(CACHES, read(MANAGER, caching))).forEach((cache, pending) -> {
                ((Map<?, ?>) read(UNPUBLISHED, pending)).clear();
                if ((Boolean) read(INVALIDATES, pending)) {
                    invalidated.add((Cache) cache);
                }
            });
        }
        return invalidated;
    }

    private static Object withoutPlugins(Object executor) {
        return executor instanceof Proxy && Proxy.getInvocationHandler(executor) instanceof Plugin plugin
                ? withoutPlugins(read(TARGET, plugin))
                : executor;
    }

    private static Object read(Field field, Object owner) {
        return Objects.requireNonNull(ReflectionUtils.getField(field, owner));
    }

    private static Field field(Class<?> owner, String name) {
        Field field = Objects.requireNonNull(ReflectionUtils.findField(owner, name));
        ReflectionUtils.makeAccessible(field);
        return field;
    }
}
