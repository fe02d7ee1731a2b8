package io.holdfast.spring.internal.web;

import io.holdfast.client.internal.caller.ReturnedValues;
import io.holdfast.client.internal.propagation.IncomingRequest;
import io.holdfast.client.internal.propagation.MethodName;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.Supertypes;
import io.holdfast.spring.internal.analysis.TaskSources;
import io.holdfast.spring.internal.check.JoinedHandlerCheck;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.http.HttpEntity;
import org.springframework.web.context.request.async.DeferredResult;
import org.springframework.web.context.request.async.WebAsyncTask;
import org.springframework.web.method.HandlerMethod;

/**
 * Tells a joined request where the tasks of a handler that suspends or returns a future are written. Such a task must not begin a transaction of its own on
 * a thread that does not carry the one of the request. Thread-safe.
 */
public final class AsyncHandlers {

    private static final List<Class<?>> FUTURES = List.of(Future.class, CompletionStage.class, DeferredResult.class);
    private static final String EMITTER = "org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter";
    private static final Pattern ASYNC_RESULT = Pattern
            .compile("org\\.springframework\\.web\\..*(Emitter|DeferredResult)");
    private static final Pattern FUTURE = Pattern.compile(
            "java\\.util\\.concurrent\\.(CompletableFuture|CompletionStage)|reactor\\.core\\.publisher\\.(Mono|Flux)");
    private static final List<Class<?>> TASKS = List.of(Callable.class, WebAsyncTask.class);

    private final ConfigurableListableBeanFactory beans;
    private final JoinedHandlerCheck check;
    private final Map<HandlerMethod, Set<MethodName>> known = new ConcurrentHashMap<>();
    private final Map<HandlerMethod, Boolean> startsAsync = new ConcurrentHashMap<>();

    public AsyncHandlers(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.check = new JoinedHandlerCheck(beans);
    }

    public void beforeHandler(HandlerMethod handler, IncomingRequest incoming) {
        Class<?> result = resultOf(handler);
        if (TASKS.stream().anyMatch(type -> type.isAssignableFrom(result))) {
            incoming.requireNoTenant(handler + " returns a " + result.getSimpleName());
        }
        boolean isLazy = ReturnedValues.isLazy(result) || ReturnedValues.isSuspending(handler.getMethod());
        boolean isAsync = isLazy || FUTURES.stream().anyMatch(type -> type.isAssignableFrom(result))
                || isEmitter(result)
                || startsAsync.computeIfAbsent(handler, this::startsAsync);
        if (!isLazy && !result.getName().equals("kotlinx.coroutines.flow.Flow")) {
            check.verify(() -> handler.createWithResolvedBean().getBean(), handler.getBeanType(), handler.getMethod(),
                    isAsync);
        }
        if (isAsync) {
            incoming.continuesAfter(known.computeIfAbsent(handler, this::reachable));
        }
    }

    /** The body of a {@code ResponseEntity} can be an emitter. */
    private static Class<?> resultOf(HandlerMethod handler) {
        Class<?> declared = handler.getMethod().getReturnType();
        return HttpEntity.class.isAssignableFrom(declared)
                ? ResolvableType.forMethodReturnType(handler.getMethod()).as(HttpEntity.class).getGeneric().toClass()
                : declared;
    }

    private static boolean isEmitter(Class<?> result) {
        return Supertypes.of(result).map(Class::getName).anyMatch(EMITTER::equals);
    }

    /** Through the servlet API, or with a result that its signature does not show. */
    private boolean startsAsync(HandlerMethod handler) {
        if (ReachableCode.isLibrary(handler.getBeanType())) {
            return false;
        }
        try {
            CodeRegion code = new ReachableCode(beans,
                    AdviceChain.singletonTarget(handler.createWithResolvedBean().getBean()))
                    .regionOf(handler.getMethod());
            return code.calls().stream().anyMatch(call -> call.methodName().equals("startAsync"))
                    || resultOf(handler) == Object.class && code.created().anyMatch(ASYNC_RESULT.asMatchPredicate())
                    || handler.getMethod().getReturnType() == Object.class && code.bodies().stream()
                            .flatMap(body -> body.obtained().stream()).anyMatch(FUTURE.asMatchPredicate());
        } catch (LinkageError | TypeNotPresentException | IllegalStateException missingClass) {
            return false;
        }
    }

    private Set<MethodName> reachable(HandlerMethod handler) {
        return TaskSources.of(beans, handler.createWithResolvedBean().getBean(), handler.getBeanType(),
                handler.getMethod());
    }
}
