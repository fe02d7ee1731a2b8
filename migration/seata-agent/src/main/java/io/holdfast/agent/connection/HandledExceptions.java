package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;

/** Keeps an exception handler of Spring MVC from hiding the failure of a service behind a successful response. */
final class HandledExceptions {

    private static final int FIRST_ERROR_STATUS = 400;

    private HandledExceptions() {
    }

    static Hook hook() {
        return Hook.on(named("org.springframework.web.servlet.DispatcherServlet"), named("processHandlerException"),
                call -> () -> check(call));
    }

    private static void check(Call call) {
        String xid = Seata.xid();
        if (xid == null || call.failure() != null) {
            return;
        }
        int status = (Integer) Members.get(call.argument(1), "getStatus");
        if (status < FIRST_ERROR_STATUS) {
            LocalRollbacks.preventCommit(xid, "an exception handler has responded to "
                    + call.argument(3).getClass().getName() + " with the HTTP status " + status);
        }
    }
}
