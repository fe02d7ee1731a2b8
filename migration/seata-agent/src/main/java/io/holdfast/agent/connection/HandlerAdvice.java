package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Notices an aspect that turns the exception of a Spring MVC handler into a result. Confined to its thread. */
final class HandlerAdvice {

    private static final ThreadLocal<@Nullable HandlerAdvice> CURRENT = new ThreadLocal<>();

    private final Method handler;
    private boolean hasThrown;

    private HandlerAdvice(Method handler) {
        this.handler = handler;
    }

    static Stream<Hook> hooks() {
        return Stream
                .of(Hook.on(named("org.springframework.web.method.support.InvocableHandlerMethod"), named("doInvoke"),
                        HandlerAdvice::enter));
    }

    private static @Nullable Completion enter(Call call) {
        SubstitutedResponses served = SubstitutedResponses.current().orElse(null);
        if (served == null) {
            return null;
        }
        HandlerAdvice outer = CURRENT.get();
        HandlerAdvice advice = new HandlerAdvice((Method) Members.get(call.target(), "getMethod"));
        CURRENT.set(advice);
        return () -> {
            CURRENT.set(outer);
            if (advice.hasThrown && call.failure() == null) {
                served.noteFailure();
            }
        };
    }

    static boolean isActive() {
        return CURRENT.get() != null;
    }

    /** Returns whether the method is the running handler, for which the status of the response decides. */
    static boolean noteReplacement(Method method, @Nullable Object bean) {
        HandlerAdvice advice = CURRENT.get();
        if (advice == null || !advice.isHandler(method, bean)) {
            return false;
        }
        advice.hasThrown = true;
        return true;
    }

    private boolean isHandler(Method method, @Nullable Object bean) {
        return method.getName().equals(handler.getName())
                && Arrays.equals(method.getParameterTypes(), handler.getParameterTypes())
                && handler.getDeclaringClass().isInstance(bean);
    }
}
