package io.holdfast.spring.internal.instrumentation;

import io.holdfast.fence.internal.HikariAccess;
import io.holdfast.fence.internal.ObservedPool;
import io.holdfast.spring.internal.jdbc.AdditionalConnections;
import java.lang.reflect.Field;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.NativeDetector;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.ReflectionUtils;

/**
 * Shows {@link DirectConnections} each connection of the HikariCP pool that Spring Boot creates. A pool of the application is left alone: code
 * may keep a reference to it, and Spring would then bind the transactions of that pool and of its proxy separately.
 */
public final class PoolOfBoot implements BeanPostProcessor, PriorityOrdered {

    private static final Pattern FACTORY = Pattern
            .compile("org\\.springframework\\.boot\\..*\\.DataSourceConfiguration\\$Hikari");
    private static final String POOL = "com.zaxxer.hikari.HikariDataSource";

    private final ConfigurableListableBeanFactory beans;
    private final DirectConnections connections;
    private @Nullable TaskConnections tasks;

    /**
     * @param checksWrites whether check T13 is enabled
     * @param checksTrys   whether check P10 is enabled
     */
    public PoolOfBoot(ConfigurableListableBeanFactory beans, boolean checksWrites, boolean checksTrys) {
        this.beans = beans;
        this.connections = new DirectConnections(checksWrites, checksTrys);
    }

    /** Before another processor wraps or keeps the pool. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!bean.getClass().getName().equals(POOL) || !connections.areChecked() || NativeDetector.inNativeImage()
                || !beans.containsBeanDefinition(name)
                || !FACTORY.matcher(String.valueOf(beans.getBeanDefinition(name).getFactoryBeanName())).matches()) {
            return bean;
        }
        Field running = ReflectionUtils.findField(bean.getClass(), "pool");
        if (running == null || !running.trySetAccessible()) {
            return bean;
        }
        ProxyFactory factory = new ProxyFactory(bean);
        factory.setProxyTargetClass(true);
        factory.addInterface(ObservedPool.class);
        factory.addAdvisor(advising(call -> connect(call, running), "getConnection"));
        factory.addAdvisor(advising(PoolOfBoot::unwrap, "unwrap", "isWrapperFor"));
        return factory.getProxy(bean.getClass().getClassLoader());
    }

    private static NameMatchMethodPointcutAdvisor advising(MethodInterceptor advice, String... methods) {
        NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor(advice);
        advisor.setMappedNames(methods);
        return advisor;
    }

    /** @param running the field from which Spring Boot's metrics read the state of the pool */
    private @Nullable Object connect(MethodInvocation call, Field running) throws Throwable {
        Object proxy = ((ProxyMethodInvocation) call).getProxy();
        connections.beforeConnect((DataSource) proxy);
        Object connection = open(call);
        if (running.get(proxy) == null) {
            running.set(proxy, running.get(call.getThis()));
        }
        return connection instanceof Connection pooled ? connections.observe(pooled) : connection;
    }

    private @Nullable Object open(MethodInvocation call) throws Throwable {
        boolean holdsOne = AdditionalConnections.areAllowed();
        HikariAccess exhaustible = (holdsOne || TaskConnections.areNeeded()) && call.getArguments().length == 0
                ? HikariAccess.behind((DataSource) Objects.requireNonNull(call.getThis()))
                : null;
        if (exhaustible == null) {
            return call.proceed();
        }
        return holdsOne ? exhaustible.connectNow() : ofTasks(exhaustible).connect();
    }

    /** The pool's size is known only after its start. */
    private synchronized TaskConnections ofTasks(HikariAccess pool) throws SQLException {
        if (tasks == null || !tasks.areOf(pool)) {
            tasks = new TaskConnections(pool);
        }
        return tasks;
    }

    /** The pool does not know the class of its proxy. */
    private static @Nullable Object unwrap(MethodInvocation call) throws Throwable {
        Object proxy = ((ProxyMethodInvocation) call).getProxy();
        if (call.getArguments()[0] instanceof Class<?> type && type.isInstance(proxy)) {
            return call.getMethod().getName().equals("unwrap") ? proxy : true;
        }
        return call.proceed();
    }
}
