package io.holdfast.spring.internal.web;

import io.holdfast.client.internal.caller.ReturnedValues;
import io.holdfast.client.internal.propagation.IncomingRequest;
import io.holdfast.client.internal.propagation.MethodName;
import io.holdfast.spring.internal.analysis.TaskSources;
import io.holdfast.spring.internal.check.JoinedHandlerCheck;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.web.context.request.async.DeferredResult;
import org.springframework.web.context.request.async.WebAsyncTask;
import org.springframework.web.method.HandlerMethod;

/**
 * Tells a joined request where the tasks of a handler that suspends or returns a future are written. Such a task must not begin a transaction of its own on
 * a thread that does not carry the one of the request. Thread-safe.
 */
public final class AsyncHandlers {

    private static final List<Class<?>> FUTURES = List.of(Future.class, CompletionStage.class, DeferredResult.class);
    private static final List<Class<?>> TASKS = List.of(Callable.class, WebAsyncTask.class);

    private final ConfigurableListableBeanFactory beans;
    private final JoinedHandlerCheck check;
    private final Map<HandlerMethod, Set<MethodName>> known = new ConcurrentHashMap<>();

    public AsyncHandlers(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.check = new JoinedHandlerCheck(beans);
    }

    public void beforeHandler(HandlerMethod handler, IncomingRequest incoming) {
        Class<?> result = handler.getMethod().getReturnType();
        if (TASKS.stream().anyMatch(type -> type.isAssignableFrom(result))) {
            incoming.requireNoTenant(handler + " returns a " + result.getSimpleName());
        }
        if (FUTURES.stream().anyMatch(type -> type.isAssignableFrom(result)) || ReturnedValues.isLazy(result)
                || ReturnedValues.isSuspending(handler.getMethod())) {
            incoming.continuesAfter(known.computeIfAbsent(handler, this::reachable));
        } else if (!result.getName().equals("kotlinx.coroutines.flow.Flow")) {
            check.verify(() -> handler.createWithResolvedBean().getBean(), handler.getBeanType(), handler.getMethod());
        }
    }

    private Set<MethodName> reachable(HandlerMethod handler) {
        return TaskSources.of(beans, handler.createWithResolvedBean().getBean(), handler.getBeanType(),
                handler.getMethod());
    }
}
