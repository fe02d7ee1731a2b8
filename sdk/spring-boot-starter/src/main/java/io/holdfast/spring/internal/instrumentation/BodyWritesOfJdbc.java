package io.holdfast.spring.internal.instrumentation;

import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.BeanFields;
import io.holdfast.spring.internal.jdbc.GuardedTemplates;
import io.holdfast.spring.internal.workflow.TemplatesBetweenSteps;
import java.lang.reflect.Modifier;
import java.util.List;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.NativeDetector;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcOperations;
import org.springframework.jdbc.core.simple.AbstractJdbcCall;
import org.springframework.jdbc.core.simple.AbstractJdbcInsert;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.object.RdbmsOperation;

/** Applies {@link GuardedTemplates} to the JDBC templates that are beans, or fields of the application's beans. */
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
            return database != null && canBeProxied(template) && GuardedTemplates.guard(template)
                    ? showing(database, template)
                    : bean;
        }
        Object target = AdviceChain.singletonTarget(bean);
        GuardedTemplates.guard(target);
        BeanFields.forEach(target, declared -> TEMPLATES.stream().anyMatch(type -> type.isAssignableFrom(declared)),
                GuardedTemplates::guard);
        return bean;
    }

    private static boolean canBeProxied(JdbcTemplate template) {
        return !Modifier.isFinal(template.getClass().getModifiers());
    }

    /** The template as the application has configured it: {@code getDataSource()} may be cast or compared. */
    private static Object showing(DataSource database, JdbcTemplate template) {
        NameMatchMethodPointcutAdvisor getter = new NameMatchMethodPointcutAdvisor(
                (MethodInterceptor) call -> GuardedTemplates.isGuarded(template) ? database : call.proceed());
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
}
