package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Spring MVC can mistake the failure of an outgoing call for a disconnected caller, and then responds with 200, even after a rollback. A caller that
 * has really left does not notice the correction.
 */
final class DiscardedExceptions {

    private static final String MVC = HandledExceptions.MVC + "mvc.";
    private static final int SERVER_ERROR = 500;
    /** Whether the running {@code @ExceptionHandler} has thrown. */
    private static final ThreadLocal<@Nullable AtomicBoolean> HAS_THROWN = new ThreadLocal<>();

    private DiscardedExceptions() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(named(MVC + "support.DefaultHandlerExceptionResolver"), named("doResolveException"),
                        resolver -> () -> correctStatus(resolver)),
                Hook.on(named(MVC + "method.annotation.ExceptionHandlerExceptionResolver"),
                        named("doResolveHandlerMethodException"), DiscardedExceptions::watchHandler),
                Hook.on(named(MVC + "method.annotation.ServletInvocableHandlerMethod"), named("invokeAndHandle"),
                        handler -> Optional.ofNullable(HAS_THROWN.get())
                                .<Completion>map(hasThrown -> () -> hasThrown.set(handler.failure() != null))
                                .orElse(null)));
    }

    private static Completion watchHandler(Call resolver) {
        AtomicBoolean outer = HAS_THROWN.get();
        AtomicBoolean hasThrown = new AtomicBoolean();
        HAS_THROWN.set(hasThrown);
        return () -> {
            HAS_THROWN.set(outer);
            if (hasThrown.get()) {
                correctStatus(resolver);
            }
        };
    }

    private static void correctStatus(Call resolver) {
        Object response = resolver.argument(1);
        if (resolver.result() != null && !(Boolean) Members.get(response, "isCommitted")
                && (Integer) Members.get(response, "getStatus") < HandledExceptions.FIRST_ERROR_STATUS) {
            Members.call(response, "setStatus", SERVER_ERROR);
        }
    }
}
