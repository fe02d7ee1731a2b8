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
import org.jspecify.annotations.Nullable;

/** Keeps Spring MVC's handlers of exceptions and errors from hiding the failure of a service behind a successful response. */
final class HandledExceptions {

    private static final String MVC = "org.springframework.web.servlet.";
    static final String BODY_WRITER = MVC + "mvc.method.annotation.AbstractMessageConverterMethodProcessor";
    private static final int FIRST_ERROR_STATUS = 400;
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
                // The caller can commit as soon as the body is flushed.
                Hook.on(named(BODY_WRITER),
                        named("writeWithMessageConverters"), call -> {
                            Optional.ofNullable(PENDING.get()).ifPresent(Runnable::run);
                            return null;
                        }));
    }

    private static @Nullable Completion enter(Call call, String failure) {
        // A request can fail before Seata's interceptor has bound its xid, or after an aspect has unbound it.
        String xid = ForwardedXid.received().orElse(Seata.xid());
        if (xid == null) {
            return null;
        }
        Runnable check = () -> {
            int status = (Integer) Members.get(call.argument(1), "getStatus");
            if (status < FIRST_ERROR_STATUS) {
                LocalRollbacks.preventCommit(xid,
                        "a handler has responded to " + failure + " with the HTTP status " + status);
                Veto.requireDelivered(xid);
            }
        };
        Runnable outer = PENDING.get();
        PENDING.set(check);
        return () -> {
            PENDING.set(outer);
            if (call.failure() == null) {
                check.run();
            }
        };
    }
}
