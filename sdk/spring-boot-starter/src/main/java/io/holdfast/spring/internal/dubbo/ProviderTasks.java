package io.holdfast.spring.internal.dubbo;

import io.holdfast.client.internal.propagation.MethodName;
import io.holdfast.spring.internal.analysis.ClassCode;
import io.holdfast.spring.internal.analysis.TaskSources;
import io.holdfast.spring.internal.check.JoinedHandlerCheck;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.dubbo.rpc.Invocation;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds where the tasks of a provider's asynchronous methods are written, so that a task without the transaction is refused. Thread-safe. */
final class ProviderTasks {
    private static final String START_ASYNC = "startAsync()Lorg/apache/dubbo/rpc/AsyncContext;";

    private final Object service;
    private final Map<Method, Set<MethodName>> known = new ConcurrentHashMap<>();
    private final Map<ConfigurableListableBeanFactory, JoinedHandlerCheck> checks = new ConcurrentHashMap<>(1);

    ProviderTasks(Object service) {
        this.service = service;
    }

    /**
     * Empty for a synchronous method.
     *
     * @throws IllegalStateException if the method fails the {@link JoinedHandlerCheck}
     */
    Set<MethodName> sources(Invocation invocation, ConfigurableListableBeanFactory beans) {
        Class<?> type = ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(service));
        Method method = ReflectionUtils.findMethod(type, invocation.getMethodName(), invocation.getParameterTypes());
        if (method == null) {
            return Set.of();
        }
        Set<MethodName> sources = known.computeIfAbsent(method,
                handler -> isAsync(type, handler) ? TaskSources.of(beans, service, type, handler) : Set.of());
        checks.computeIfAbsent(beans, JoinedHandlerCheck::new).verify(() -> service, type, method, !sources.isEmpty());
        return sources;
    }

    private static boolean isAsync(Class<?> type, Method method) {
        return CompletionStage.class.isAssignableFrom(method.getReturnType())
                || new ClassCode(type.getClassLoader()).closure(type, List.of(ClassCode.signature(method))).stream()
                        .flatMap(body -> body.calls().stream()).anyMatch(call -> call.signature().equals(START_ASYNC));
    }
}
