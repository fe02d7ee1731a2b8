package io.holdfast.spring;

import io.holdfast.client.CurrentScope;
import io.holdfast.fence.RecordedSteps;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
        return RecordedSteps.isBetweenSteps() && !CurrentScope.fieldsUsedBetweenSteps().isEmpty()
                ? Interceptor.super.plugin(target)
                : target;
    }

    @Override
    public @Nullable Object intercept(Invocation invocation) throws Throwable {
        Object result = invocation.proceed();
        RecordedSteps steps = RecordedSteps.current();
        if (steps != null && result instanceof List<?> rows && rows.size() == 1 && rows.get(0) != null) {
            Object row = rows.get(0);
            Map<String, @Nullable Object> original = usedValues(row);
            if (!original.isEmpty()) {
                String statement = ((MappedStatement) invocation.getArgs()[0]).getId();
                Object parameter = invocation.getArgs()[1];
                DecidingReads.requireUnchanged(steps, () -> change(row, original, query(statement, parameter))
                        .map(name -> name + " of " + statement));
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

    /** A value that the workflow has changed in its own copy does not count. */
    private static Optional<String> change(Object row, Map<String, @Nullable Object> original, List<Object> rows) {
        if (rows.size() != 1 || rows.get(0) == null) {
            return Optional.of("the number of rows");
        }
        Map<String, @Nullable Object> own = usedValues(row);
        Map<String, @Nullable Object> stored = usedValues(rows.get(0));
        return original.keySet().stream().filter(name -> Objects.equals(own.get(name), original.get(name))
                && !Objects.equals(stored.get(name), original.get(name))).findFirst();
    }

    private static Map<String, @Nullable Object> usedValues(Object row) {
        Map<String, @Nullable Object> values = new HashMap<>();
        if (BeanUtils.isSimpleValueType(row.getClass())) {
            values.put("the result", row);
        }
        for (Field field : DecidingReads.of(row)) {
            if (BeanUtils.isSimpleValueType(field.getType()) && field.trySetAccessible()) {
                values.put("the property " + field.getName(), ReflectionUtils.getField(field, row));
            }
        }
        return values;
    }
}
