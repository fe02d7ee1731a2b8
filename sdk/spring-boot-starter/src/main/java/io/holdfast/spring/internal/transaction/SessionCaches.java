package io.holdfast.spring.internal.transaction;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.ibatis.cache.impl.PerpetualCache;
import org.apache.ibatis.reflection.MetaObject;
import org.apache.ibatis.reflection.SystemMetaObject;
import org.jspecify.annotations.Nullable;
import org.mybatis.spring.SqlSessionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Hides from a Try what its caller's MyBatis sessions have cached. MyBatis can only clear those caches, so this reads their fields. */
final class SessionCaches {

    private SessionCaches() {
    }

    /** The result puts the objects back, which the caller may have changed and expects from its next query. */
    static Runnable suspend() {
        List<Runnable> restores = new ArrayList<>(1);
        for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
            PerpetualCache cache = resource instanceof SqlSessionHolder holder ? cacheOf(holder.getSqlSession()) : null;
            if (cache != null && SystemMetaObject.forObject(cache).getValue("cache") instanceof Map<?, ?> entries) {
                Map<?, ?> saved = new HashMap<>(entries);
                restores.add(() -> saved.forEach(cache::putObject));
            }
        }
        MyBatisCaches.clearSessions();
        return () -> restores.forEach(Runnable::run);
    }

    /** Through the plugins and executors of a session. Null if a procedure has cached output parameters, which are not restored. */
    private static @Nullable PerpetualCache cacheOf(Object owner) {
        MetaObject fields = SystemMetaObject
                .forObject(Proxy.isProxyClass(owner.getClass()) ? Proxy.getInvocationHandler(owner) : owner);
        if (fields.hasGetter("localCache")) {
            return ((PerpetualCache) fields.getValue("localOutputParameterCache")).getSize() == 0
                    ? (PerpetualCache) fields.getValue("localCache")
                    : null;
        }
        return Stream.of("executor", "target", "delegate").filter(fields::hasGetter).findFirst().map(fields::getValue)
                .map(SessionCaches::cacheOf).orElse(null);
    }
}
