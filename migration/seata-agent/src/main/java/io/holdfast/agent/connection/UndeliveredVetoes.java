package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.protocol.PendingResponses;
import io.holdfast.agent.protocol.Veto;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Fails an HTTP request whose veto has not reached the server, before the application can write a successful response. */
final class UndeliveredVetoes {

    private static final int INTERNAL_SERVER_ERROR = 500;

    private UndeliveredVetoes() {
    }

    static Hook hookOnControllers() {
        return Hook.on(named("org.springframework.web.method.support.InvocableHandlerMethod"), named("doInvoke"),
                call -> ForwardedXid.received().<Completion>map(xid -> () -> requireDelivered(call, xid)).orElse(null));
    }

    /** @param call has the request and the response as its first arguments */
    static Completion serve(Call call, String xid) {
        Runnable end = PendingResponses.register(xid, () -> sendError(call.argument(1)));
        return () -> {
            end.run();
            requireDelivered(call, xid);
        };
    }

    /** The response then counts as committed, so the container ignores a later status or flush. */
    private static void sendError(Object response) {
        try {
            Members.call(response, "sendError", INTERNAL_SERVER_ERROR);
        } catch (Exception e) {
            Logger.getLogger(Veto.class.getName()).log(Level.SEVERE,
                    "Cannot fail the response of a request with an undelivered veto", e);
        }
    }

    private static void requireDelivered(Call call, String xid) {
        if (call.failure() == null) {
            Veto.requireDelivered(xid);
        }
    }
}
