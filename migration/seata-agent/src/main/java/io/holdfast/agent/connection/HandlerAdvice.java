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
        return Stream.of(
                Hook.on(named("org.springframework.web.method.support.InvocableHandlerMethod"), named("doInvoke"),
                        HandlerAdvice::enter),
                FencedAdvice.hookOnInvocations(HandlerAdvice::follow, "invokeJoinpoint"));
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

    /** For a handler, the status of its response decides. */
    static boolean follows(Call joinPoint) {
        HandlerAdvice advice = CURRENT.get();
        return advice != null && advice.isHandler(joinPoint.target());
    }

    /** The last attempt counts. */
    private static @Nullable Completion follow(Call joinPoint) {
        HandlerAdvice advice = CURRENT.get();
        return advice != null && follows(joinPoint)
                ? () -> advice.hasThrown = joinPoint.failure() != null
                : null;
    }

    private boolean isHandler(Object invocation) {
        Method method = (Method) Members.get(invocation, "getMethod");
        return method.getName().equals(handler.getName())
                && Arrays.equals(method.getParameterTypes(), handler.getParameterTypes())
                && handler.getDeclaringClass().isInstance(Members.call(invocation, "getThis"));
    }
}
