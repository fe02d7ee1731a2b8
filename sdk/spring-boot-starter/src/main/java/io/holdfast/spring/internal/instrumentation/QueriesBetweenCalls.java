package io.holdfast.spring.internal.instrumentation;

import io.holdfast.spring.internal.transaction.CalledTransactions;
import io.holdfast.spring.internal.transaction.VerifiedTransactions;
import org.apache.ibatis.cache.CacheKey;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.BoundSql;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.ResultHandler;
import org.apache.ibatis.session.RowBounds;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.util.ReflectionUtils;

/**
 * Gives a query of MyBatis an empty session cache if it has a transaction only because of a fence. Without one it would have a session of its
 * own, and never return the result of an earlier query. See {@link CalledTransactions}.
 */
@Intercepts({@Signature(type = Executor.class, method = "query", args = {MappedStatement.class, Object.class,
        RowBounds.class, ResultHandler.class}),
        @Signature(type = Executor.class, method = "query", args = {MappedStatement.class, Object.class,
                RowBounds.class, ResultHandler.class, CacheKey.class, BoundSql.class})})
final class QueriesBetweenCalls implements Interceptor {

    @Override
    public Object plugin(Object target) {
        return target instanceof Executor && VerifiedTransactions.isRunning()
                ? Interceptor.super.plugin(target)
                : target;
    }

    @Override
    public @Nullable Object intercept(Invocation invocation) throws Throwable {
        if (CalledTransactions.beginsSession()) {
            ((Executor) invocation.getTarget()).clearLocalCache();
        }
        if (invocation.getArgs()[0] instanceof MappedStatement query && query.getCache() != null
                && query.isUseCache() && CalledTransactions.areSeparate()) {
            CalledTransactions.beforeCachedQuery();
            invocation.getArgs()[0] = withoutSecondLevelCache(query);
        }
        return invocation.proceed();
    }

    /** That cache would get the result at the commit of the fence, when later calls have changed the row or the object. */
    private static MappedStatement withoutSecondLevelCache(MappedStatement query) {
        MappedStatement copy = BeanUtils.instantiateClass(MappedStatement.class);
        ReflectionUtils.shallowCopyFieldState(query, copy);
        new DirectFieldAccessor(copy).setPropertyValue("useCache", false);
        return copy;
    }
}
