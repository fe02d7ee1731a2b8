package io.holdfast.spring.internal.instrumentation;

import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.BeanFields;
import io.holdfast.spring.internal.jdbc.SqlListener;
import io.holdfast.spring.internal.jdbc.StatementChecks;
import io.holdfast.spring.internal.jdbc.UncommittedWrites;
import io.holdfast.spring.internal.workflow.TemplatesBetweenSteps;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.InfrastructureProxy;
import org.springframework.core.NativeDetector;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcOperations;
import org.springframework.jdbc.core.simple.AbstractJdbcCall;
import org.springframework.jdbc.core.simple.AbstractJdbcInsert;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.object.RdbmsOperation;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/** Applies {@link StatementChecks} and {@link UncommittedWrites} to the JDBC templates that are beans, or fields of the application's beans. */
public final class BodyWritesOfJdbc implements BeanPostProcessor {

    private static final List<Class<?>> TEMPLATES = List.of(JdbcOperations.class, NamedParameterJdbcOperations.class,
            JdbcClient.class, AbstractJdbcInsert.class, AbstractJdbcCall.class, RdbmsOperation.class);

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (NativeDetector.inNativeImage()) {
            return bean;
        }
        if (bean instanceof JdbcTemplate template) {
            DataSource database = template.getDataSource();
            return database != null && canBeProxied(template) && guard(template) ? showing(database, template) : bean;
        }
        Object target = AdviceChain.singletonTarget(bean);
        guard(target);
        BeanFields.forEach(target, declared -> TEMPLATES.stream().anyMatch(type -> type.isAssignableFrom(declared)),
                BodyWritesOfJdbc::guard);
        return bean;
    }

    private static boolean canBeProxied(JdbcTemplate template) {
        return !Modifier.isFinal(template.getClass().getModifiers());
    }

    /** Returns whether the value is a template that had no guard. */
    private static boolean guard(@Nullable Object value) {
        if (value == null || AopUtils.isAopProxy(value)) {
            return false;
        }
        if (value instanceof JdbcTemplate template) {
            DataSource database = template.getDataSource();
            if (database == null || database instanceof Guarded) {
                return false;
            }
            template.setDataSource(new Guarded(database));
            return true;
        }
        if (value instanceof NamedParameterJdbcOperations named) {
            return guard(named.getJdbcOperations());
        }
        if (value instanceof AbstractJdbcInsert insert) {
            return guard(insert.getJdbcTemplate());
        }
        if (value instanceof AbstractJdbcCall call) {
            return guard(call.getJdbcTemplate());
        }
        if (value instanceof RdbmsOperation operation) {
            return guard(operation.getJdbcTemplate());
        }
        if (value instanceof JdbcClient) {
            DirectFieldAccessor fields = new DirectFieldAccessor(value);
            return fields.isReadableProperty("namedParamOps") && guard(fields.getPropertyValue("namedParamOps"));
        }
        return false;
    }

    /** The template as the application has configured it: {@code getDataSource()} may be cast or compared. */
    private static Object showing(DataSource database, JdbcTemplate template) {
        NameMatchMethodPointcutAdvisor getter = new NameMatchMethodPointcutAdvisor(
                (MethodInterceptor) call -> template.getDataSource() instanceof Guarded ? database : call.proceed());
        getter.setMappedName("getDataSource");
        ProxyFactory proxy = new ProxyFactory(template);
        proxy.setProxyTargetClass(true);
        proxy.addAdvisor(getter);
        NameMatchMethodPointcutAdvisor queries = new NameMatchMethodPointcutAdvisor(
                new TemplatesBetweenSteps(database));
        TemplatesBetweenSteps.QUERIES.forEach(queries::addMethodName);
        proxy.addAdvisor(queries);
        return proxy.getProxy(template.getClass().getClassLoader());
    }

    /** Spring looks up the transaction of its target, so it is asked for a connection only if there is none. */
    private static final class Guarded extends DelegatingDataSource implements InfrastructureProxy {

        Guarded(DataSource database) {
            super(database);
        }

        @Override
        public Object getWrappedObject() {
            return TransactionSynchronizationUtils.unwrapResourceIfNecessary(obtainTargetDataSource());
        }

        @Override
        public Connection getConnection() throws SQLException {
            Connection connection = UncommittedWrites.watched(super.getConnection());
            return StatementChecks.areNeeded()
                    ? SqlListener.on(connection, sql -> StatementChecks.run(sql, connection))
                    : connection;
        }
    }
}
