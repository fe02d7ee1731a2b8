package io.holdfast.spring.internal.web;

import io.holdfast.client.internal.caller.ReturnedValues;
import io.holdfast.client.internal.propagation.IncomingRequest;
import io.holdfast.client.internal.propagation.MethodName;
import io.holdfast.spring.internal.analysis.ClassCode;
import io.holdfast.spring.internal.analysis.ReachableCode;
import java.lang.reflect.Method;
import java.util.HashSet;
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
    private final BlockingHandlers blocking;
    private final Map<HandlerMethod, Set<MethodName>> known = new ConcurrentHashMap<>();

    public AsyncHandlers(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.blocking = new BlockingHandlers(beans);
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
            blocking.verify(handler);
        }
    }

    private Set<MethodName> reachable(HandlerMethod handler) {
        Method method = handler.getMethod();
        ClassCode code = new ClassCode(handler.getBeanType().getClassLoader());
        Set<MethodName> methods = new HashSet<>();
        addWithHelpers(code, handler.getBeanType(), ClassCode.signature(method), methods);
        new ReachableCode(beans, handler.createWithResolvedBean().getBean()).from(method).stream()
                .filter(call -> !ReachableCode.isLibrary(call.type()))
                .forEach(call -> addWithHelpers(code, call.type(), call.signature(), methods));
        return Set.copyOf(methods);
    }

    private static void addWithHelpers(ClassCode code, Class<?> type, String signature, Set<MethodName> methods) {
        methods.add(name(type, signature));
        code.closure(type, List.of(signature)).stream().flatMap(body -> body.calls().stream())
                .filter(member -> code.isOwn(member, type))
                .forEach(member -> methods.add(name(type, member.signature())));
    }

    private static MethodName name(Class<?> type, String signature) {
        return new MethodName(type.getName(), signature.substring(0, signature.indexOf('(')));
    }
}
