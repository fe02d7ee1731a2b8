package io.holdfast.spring.internal.instrumentation;

import io.holdfast.client.internal.propagation.CurrentScope;
import java.lang.reflect.Modifier;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.NativeDetector;
import org.springframework.util.ClassUtils;
/** Makes an operation wait for each send of a {@code KafkaTemplate} bean that it has not awaited. Its failure then fails the operation. */
public final class IgnoredKafkaSends implements BeanPostProcessor {

    public static final String TEMPLATE = "org.springframework.kafka.core.KafkaTemplate";

    private final Class<?> template = ClassUtils.resolveClassName(TEMPLATE, null);

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!template.isInstance(bean) || Modifier.isFinal(bean.getClass().getModifiers())
                || NativeDetector.inNativeImage()) {
            return bean;
        }
        NameMatchMethodPointcutAdvisor sends = new NameMatchMethodPointcutAdvisor((MethodInterceptor) call -> {
            Object result = call.proceed();
            return CurrentScope.isActive() && !CurrentScope.isInBody() && result instanceof CompletableFuture<?> sent
                    ? observe(sent)
                    : result;
        });
        sends.setMappedNames("send", "sendDefault");
        ProxyFactory proxy = new ProxyFactory(bean);
        proxy.setProxyTargetClass(true);
        proxy.addAdvisor(sends);
        return proxy.getProxy(bean.getClass().getClassLoader());
    }

    private static CompletableFuture<Object> observe(CompletableFuture<?> sent) {
        Send observed = new Send();
        var unused = sent.whenComplete((result, failure) -> {
            if (failure == null) {
                observed.complete(result);
            } else {
                observed.completeExceptionally(failure);
            }
        });
        CurrentScope.checkAtEnd(() -> {
            if (!observed.isAwaited) {
                // The delivery timeout of the producer bounds this wait.
                sent.join();
            }
        });
        return observed;
    }

    private static final class Send extends CompletableFuture<Object> {

        private volatile boolean isAwaited;

        @Override
        public Object join() {
            isAwaited = true;
            return super.join();
        }

        @Override
        public Object get() throws InterruptedException, ExecutionException {
            isAwaited = true;
            return super.get();
        }

        @Override
        public Object get(long timeout, TimeUnit unit)
                throws InterruptedException, ExecutionException, TimeoutException {
            isAwaited = true;
            return super.get(timeout, unit);
        }
    }
}
