package io.holdfast.spring.internal.instrumentation;

import io.holdfast.spring.internal.check.GeneratedIdCheck;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.executor.keygen.SelectKeyGenerator;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.jspecify.annotations.Nullable;

/** Tells {@link GeneratedIdCheck} the {@code keyProperty} of a statement, which may have any name. */
@Intercepts(@Signature(type = Executor.class, method = "update", args = {MappedStatement.class, Object.class}))
final class GeneratedKeysOfMyBatis implements Interceptor {

    @Override
    public Object plugin(Object target) {
        return GeneratedIdCheck.isWatching() ? Interceptor.super.plugin(target) : target;
    }

    @Override
    public @Nullable Object intercept(Invocation invocation) throws Throwable {
        Object parameter = invocation.getArgs()[1] instanceof Map<?, ?> named
                ? Arrays.asList(named, new ArrayList<>(named.values()))
                : invocation.getArgs()[1];
        if (parameter != null && GeneratedIdCheck.isWatching()) {
            keyProperties((MappedStatement) invocation.getArgs()[0]).forEach(
                    path -> GeneratedIdCheck.generating(parameter, path.substring(path.lastIndexOf('.') + 1)));
        }
        return invocation.proceed();
    }

    private static Stream<String> keyProperties(MappedStatement statement) {
        String select = statement.getId() + SelectKeyGenerator.SELECT_KEY_SUFFIX;
        String[] properties = statement.getConfiguration().hasStatement(select, false)
                ? statement.getConfiguration().getMappedStatement(select, false).getKeyProperties()
                : statement.getKeyProperties();
        return properties == null ? Stream.empty() : Stream.of(properties);
    }
}
