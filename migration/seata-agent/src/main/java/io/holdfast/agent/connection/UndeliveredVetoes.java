package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.protocol.Veto;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Fails an HTTP request whose veto has not reached the server, before its response is written where the framework allows that. */
final class UndeliveredVetoes {

    private UndeliveredVetoes() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(named("org.springframework.web.method.support.InvocableHandlerMethod"), named("doInvoke"),
                        UndeliveredVetoes::handle),
                Hook.on(namedOneOf("javax.servlet.http.HttpServlet", "jakarta.servlet.http.HttpServlet"),
                        named("service"), UndeliveredVetoes::handle));
    }

    private static @Nullable Completion handle(Call call) {
        return ForwardedXid.received().<Completion>map(xid -> () -> {
            if (call.failure() == null) {
                Veto.requireDelivered(xid);
            }
        }).orElse(null);
    }
}
