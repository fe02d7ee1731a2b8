package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Keeps Spring MVC's handlers of exceptions and errors from hiding the failure of a service behind a successful response. */
final class HandledExceptions {

    static final String MVC = "org.springframework.web.servlet.";
    static final int FIRST_ERROR_STATUS = 400;
    /** The check of the handler that this thread is running. */
    private static final ThreadLocal<@Nullable Runnable> PENDING = new ThreadLocal<>();

    private HandledExceptions() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(named(MVC + "DispatcherServlet"), named("processHandlerException"),
                        call -> enter(call, call.argument(3).getClass().getName())),
                Hook.on(named(MVC + "DispatcherServlet"), named("doDispatch"),
                        call -> Members.get(call.argument(0), "getDispatcherType").toString().equals("ERROR")
                                ? enter(call, "an error")
                                : null),
                Hook.on(named(MVC + "function.HandlerFilterFunction"), named("ofErrorHandler"),
                        HandledExceptions::watchRouter),
                MvcBodies.hook(body -> checkCurrent()));
    }

    static void checkCurrent() {
        Optional.ofNullable(PENDING.get()).ifPresent(Runnable::run);
    }

    private static @Nullable Completion enter(Call call, String failure) {
        String xid = xidOfRequest();
        if (xid == null) {
            return null;
        }
        Runnable check = () -> check(xid, failure, (Integer) Members.get(call.argument(1), "getStatus"));
        Runnable outer = PENDING.get();
        PENDING.set(check);
        return () -> {
            PENDING.set(outer);
            if (call.failure() == null) {
                check.run();
            }
        };
    }

    @SuppressWarnings("unchecked")
    private static @Nullable Completion watchRouter(Call call) {
        BiFunction<Object, Object, Object> handler = (BiFunction<Object, Object, Object>) call.arguments()[1];
        if (handler != null) {
            call.arguments()[1] = (BiFunction<Object, Object, Object>) (failure, request) -> {
                Object response = handler.apply(failure, request);
                String xid = xidOfRequest();
                if (xid != null && response != null) {
                    check(xid, failure.getClass().getName(),
                            (Integer) Members.get(Members.get(response, "statusCode"), "value"));
                }
                return response;
            };
        }
        return null;
    }

    /** A request can fail before Seata's interceptor has bound its xid, or after an aspect has unbound it. */
    private static @Nullable String xidOfRequest() {
        return ForwardedXid.received().orElse(Seata.xid());
    }

    private static void check(String xid, String failure, int status) {
        if (status < FIRST_ERROR_STATUS) {
            LocalRollbacks.preventCommit(xid,
                    "a handler has responded to " + failure + " with the HTTP status " + status);
            Veto.requireDelivered(xid);
        }
    }
}
