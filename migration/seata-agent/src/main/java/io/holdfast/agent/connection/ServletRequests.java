package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.handoff.LeakedXids;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Seata;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs the checks for the beginning and the end of a servlet request, around its outermost filter or servlet. */
final class ServletRequests {

    private static final ThreadLocal<Boolean> IS_SERVING = ThreadLocal.withInitial(() -> false);

    private ServletRequests() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(UndeliveredVetoes.hookOnControllers(),
                Hook.on(ForwardedXid.FILTERS, named("doFilter"), ServletRequests::serve),
                Hook.on(namedOneOf("javax.servlet.http.HttpServlet", "jakarta.servlet.http.HttpServlet"),
                        named("service"), ServletRequests::serve));
    }

    private static @Nullable Completion serve(Call call) {
        if (IS_SERVING.get()) {
            return null;
        }
        boolean hadXid = Seata.xid() != null;
        Completion verifyVetoes = UndeliveredVetoes.serve(call);
        IS_SERVING.set(true);
        return () -> {
            IS_SERVING.set(false);
            try {
                String xid = hadXid ? null : Seata.xid();
                // ForwardedXid unbinds that of the request.
                if (xid != null && !ForwardedXid.received().equals(Optional.of(xid))) {
                    LeakedXids.dropAfterRequest(xid);
                }
            } finally {
                if (verifyVetoes != null) {
                    verifyVetoes.run();
                }
            }
        };
    }
}
