package io.holdfast.spring.internal.propagation;

import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.client.internal.propagation.ExpectedTenant;
import java.util.concurrent.Callable;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;

/**
 * Runs {@code @Async} methods in the transaction of their caller if their executor is no bean, as that of an {@code AsyncConfigurer}. It has
 * no order, so that it runs after Spring has added its advice.
 */
public final class JoinedAsyncMethods implements BeanPostProcessor {

    private static final String ATTRIBUTE = JoinedAsyncMethods.class.getName();

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised proxy && !proxy.isFrozen()) {
            Advisor[] advisors = proxy.getAdvisors();
            for (int i = advisors.length - 1; i >= 0; i--) {
                if (advisors[i] instanceof AsyncAnnotationAdvisor async) {
                    proxy.addAdvisor(i + 1, new DefaultPointcutAdvisor(async.getPointcut(),
                            (MethodInterceptor) JoinedAsyncMethods::restore));
                    proxy.addAdvisor(i, new DefaultPointcutAdvisor(async.getPointcut(),
                            (MethodInterceptor) JoinedAsyncMethods::capture));
                }
            }
        }
        return bean;
    }

    /** Spring continues the same invocation on the other thread. */
    private static @Nullable Object capture(MethodInvocation invocation) throws Throwable {
        if ((CurrentScope.isActive() || ExpectedTenant.capture() != null)
                && invocation instanceof ProxyMethodInvocation shared) {
            Callable<@Nullable Object> remainder = () -> JoinedRetries.proceed(invocation);
            shared.setUserAttribute(ATTRIBUTE, TransactionContext.propagating(remainder));
        }
        return invocation.proceed();
    }

    private static @Nullable Object restore(MethodInvocation invocation) throws Throwable {
        return CurrentScope.get() == null && invocation instanceof ProxyMethodInvocation shared
                && shared.getUserAttribute(ATTRIBUTE) instanceof Callable<?> remainder
                        ? remainder.call()
                        : invocation.proceed();
    }
}
