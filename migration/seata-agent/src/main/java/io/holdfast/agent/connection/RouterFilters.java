package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Shows {@link SubstitutedResponses} whether the filter of a Spring MVC router has skipped its handler, or hidden its failure. */
final class RouterFilters {

    private interface Wrapper {
        @Nullable
        Object handle(SubstitutedResponses served, Callable<@Nullable Object> handler) throws Exception;
    }

    private RouterFilters() {
    }

    static Stream<Hook> hooks() {
        return Stream.of(Hook.on(named(HandledExceptions.MVC + "function.HandlerFilterFunction"), named("apply"),
                RouterFilters::apply));
    }

    private static Completion apply(Call call) throws ClassNotFoundException {
        Class<?> type = Class.forName(HandledExceptions.MVC + "function.HandlerFunction", false,
                call.type().getClassLoader());
        if (call.arguments()[0] != null) {
            call.arguments()[0] = wrap(type, call.argument(0), RouterFilters::runHandler);
        }
        return () -> {
            if (call.failure() == null) {
                call.returnInstead(wrap(type, Objects.requireNonNull(call.result()), (served, filter) -> {
                    served.enterInterceptors();
                    return filter.call();
                }));
            }
        };
    }

    private static @Nullable Object runHandler(SubstitutedResponses served, Callable<@Nullable Object> handler)
            throws Exception {
        served.enterHandler();
        boolean hasFailed = true;
        try {
            Object response = handler.call();
            hasFailed = response != null && hasErrorStatus(response);
            return response;
        } finally {
            if (hasFailed) {
                served.noteFailure();
            }
        }
    }

    /** An asynchronous response would wait for its status. */
    private static boolean hasErrorStatus(Object response) {
        if (Members.has(response, "block")) {
            return false;
        }
        // Before Spring 6, statusCode() throws for a status that is not standard.
        return SubstitutedResponses.isError(Members.has(response, "rawStatusCode")
                ? Members.get(response, "rawStatusCode")
                : Members.get(Members.get(response, "statusCode"), "value"));
    }

    private static Object wrap(Class<?> type, Object handler, Wrapper wrapper) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (proxy, method, arguments) -> {
            SubstitutedResponses served = SubstitutedResponses.current().orElse(null);
            return served == null || !method.getName().equals("handle")
                    ? Members.invoke(method, handler, arguments)
                    : wrapper.handle(served, () -> Members.invoke(method, handler, arguments));
        });
    }
}
