package io.holdfast.spring.internal.instrumentation;

import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.spring.internal.jdbc.StatementChecks;
import io.holdfast.spring.internal.transaction.DatabaseTransaction;
import io.holdfast.spring.internal.transaction.LocalTry;
import java.sql.Connection;
import java.sql.Statement;
import javax.sql.DataSource;
import org.apache.ibatis.executor.statement.StatementHandler;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Applies {@link StatementChecks} to the mappers of every {@code SqlSessionFactory} bean. */
public final class BodyWritesOfMyBatis implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        // A mock has no configuration.
        if (bean instanceof SqlSessionFactory sessions && sessions.getConfiguration() != null) {
            sessions.getConfiguration().addInterceptor(new Check(sessions.getConfiguration()));
        }
        return bean;
    }

    /** Unlike {@code prepare}, {@code parameterize} is also called for a statement that is reused. */
    @Intercepts(@Signature(type = StatementHandler.class, method = "parameterize", args = Statement.class))
    private record Check(Configuration configuration) implements Interceptor {

        @Override
        public Object plugin(Object target) {
            return StatementChecks.areNeeded() || LocalTry.isRunning()
                    || target instanceof StatementHandler && DatabaseTransaction.isDeciding()
                            ? Interceptor.super.plugin(target)
                            : target;
        }

        @Override
        public @Nullable Object intercept(Invocation invocation) throws Throwable {
            String sql = ((StatementHandler) invocation.getTarget()).getBoundSql().getSql();
            Connection connection = ((Statement) invocation.getArgs()[0]).getConnection();
            if (LocalTry.isRunning()) {
                LocalTry.beforeMapperStatement(configuration.getEnvironment().getDataSource(), sql, connection);
            }
            DataSource database = CurrentScope.isDecidedHere()
                    || !CurrentScope.isActive() && DatabaseTransaction.isDeciding()
                            ? configuration.getEnvironment().getDataSource()
                            : null;
            if (database != null) {
                DatabaseTransaction.beforeStatement(database, sql);
            }
            StatementChecks.run(sql, connection,
                    database != null && DatabaseTransaction.decidesWritesTo(database));
            return invocation.proceed();
        }
    }
}
