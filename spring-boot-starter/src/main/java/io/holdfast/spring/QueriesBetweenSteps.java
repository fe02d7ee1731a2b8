package io.holdfast.spring;

import io.holdfast.fence.RecordedSteps;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.ResultHandler;
import org.apache.ibatis.session.RowBounds;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactory;
import org.jspecify.annotations.Nullable;
import org.mybatis.spring.SqlSessionUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ReflectionUtils;

/** Check P17 for MyBatis: repeats at the end of each step the queries with one row that a workflow has run between its steps. */
@Intercepts(@Signature(type = Executor.class, method = "query", args = {MappedStatement.class, Object.class,
        RowBounds.class, ResultHandler.class}))
record QueriesBetweenSteps(SqlSessionFactory sessions) implements Interceptor {

    @Override
    public Object plugin(Object target) {
        return RecordedSteps.isBetweenSteps() && !DecidingReads.current().equals(DecidingReads.NONE)
                ? Interceptor.super.plugin(target)
                : target;
    }

    @Override
    public @Nullable Object intercept(Invocation invocation) throws Throwable {
        Object result = invocation.proceed();
        RecordedSteps steps = RecordedSteps.current();
        if (steps != null && result instanceof List<?> rows && rows.size() == 1 && rows.get(0) != null) {
            Object row = rows.get(0);
            DecidingReads reads = DecidingReads.current();
            Map<String, @Nullable Object> original = values(row, reads.usedOf(row, List.of()));
            if (!original.isEmpty()) {
                String statement = ((MappedStatement) invocation.getArgs()[0]).getId();
                Object parameter = invocation.getArgs()[1];
                reads.requireUnchanged(steps, row, used -> change(values(row, used), original, used,
                        () -> query(statement, parameter)).map(name -> name + " of " + statement));
            }
        }
        return result;
    }

    private List<Object> query(String statement, @Nullable Object parameter) {
        SqlSession session = SqlSessionUtils.getSqlSession(sessions);
        try {
            return session.selectList(statement, parameter);
        } finally {
            SqlSessionUtils.closeSqlSession(session, sessions);
        }
    }

    /** @param own the values in the copy of the workflow; those that it has changed itself do not count */
    private static Optional<String> change(Map<String, @Nullable Object> own, Map<String, @Nullable Object> original,
            Set<Field> used, Supplier<List<Object>> query) {
        if (own.isEmpty()) {
            return Optional.empty();
        }
        List<Object> rows = query.get();
        if (rows.size() != 1 || rows.get(0) == null) {
            return Optional.of("the number of rows");
        }
        Map<String, @Nullable Object> stored = values(rows.get(0), used);
        return own.keySet().stream().filter(name -> Objects.equals(own.get(name), original.get(name))
                && !Objects.equals(stored.get(name), original.get(name))).findFirst();
    }

    private static Map<String, @Nullable Object> values(Object row, Set<Field> fields) {
        Map<String, @Nullable Object> values = new HashMap<>();
        if (BeanUtils.isSimpleValueType(row.getClass())) {
            values.put("the result", row);
        }
        for (Field field : fields) {
            if (BeanUtils.isSimpleValueType(field.getType()) && field.getDeclaringClass().isInstance(row)
                    && field.trySetAccessible()) {
                values.put("the property " + field.getName(), ReflectionUtils.getField(field, row));
            }
        }
        return values;
    }
}
