package io.holdfast.spring.internal.workflow;

import io.holdfast.fence.internal.workflow.RecordedSteps;
import io.holdfast.spring.internal.analysis.QueryResult;
import io.holdfast.spring.internal.analysis.Supertypes;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.BaseStream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.util.ReflectionUtils;

/** Check P17 for Spring Data: repeats at the end of each step the queries of repositories that a workflow has run between its steps. */
public final class RepositoriesBetweenSteps implements BeanPostProcessor {

    private static final String REPOSITORY = "org.springframework.data.repository.Repository";

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised proxy && !proxy.isFrozen() && isRepository(bean.getClass())) {
            proxy.addAdvice(0, (MethodInterceptor) call -> watched(bean, name, call));
        }
        return bean;
    }

    public static boolean isRepository(Class<?> type) {
        return Supertypes.of(type).anyMatch(one -> one.getName().equals(REPOSITORY));
    }

    private static @Nullable Object watched(Object repository, String name, MethodInvocation call) throws Throwable {
        Object result = call.proceed();
        RecordedSteps steps = RecordedSteps.current();
        Method method = call.getMethod();
        if (steps != null && RecordedSteps.isBetweenSteps() && DecidingReads.current().isOn()
                && isQuery(method) && !(result instanceof BaseStream)
                && method.trySetAccessible()) {
            Supplier<List<?>> again = () -> QueryResult
                    .rowsOf(ReflectionUtils.invokeMethod(method, repository, call.getArguments()));
            DecidingReads.current().watch(steps, name + "." + method.getName(), QueryResult.rowsOf(result), again);
        }
        return result;
    }

    /** A write would have been refused. A default method calls others. */
    private static boolean isQuery(Method method) {
        return !method.isDefault() && method.getDeclaringClass() != Object.class && method.getReturnType() != void.class
                && !method.getName().matches("getReferenceById|getById|getOne");
    }
}
