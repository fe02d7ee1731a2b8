package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** The xid of a Spring MVC request that nothing has bound, as when {@code WebMvcConfigurationSupport} disables Seata's interceptor. */
final class ForwardedXid {

    private static final ThreadLocal<@Nullable ForwardedXid> UNBOUND = new ThreadLocal<>();

    private final String xid;
    /** Earlier interceptors may write before Seata's has run. */
    private boolean hasReachedHandler;

    private ForwardedXid(String xid) {
        this.xid = xid;
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(ElementMatchers.named("org.springframework.web.servlet.FrameworkServlet"),
                        ElementMatchers.named("processRequest"), call -> {
                            String xid = (String) Members.call(call.argument(0), "getHeader", "TX_XID");
                            if (xid != null && !xid.isEmpty() && Seata.xid() == null) {
                                UNBOUND.set(new ForwardedXid(xid));
                            }
                            return UNBOUND::remove;
                        }),
                Hook.on(ElementMatchers.named("org.springframework.web.servlet.HandlerExecutionChain"),
                        ElementMatchers.named("applyPreHandle"), call -> () -> {
                            ForwardedXid unbound = UNBOUND.get();
                            if (unbound != null) {
                                unbound.hasReachedHandler = true;
                            }
                        }),
                Hook.onSeata("core.context.RootContext", "bind", call -> UNBOUND::remove));
    }

    static boolean isIgnored() {
        ForwardedXid unbound = UNBOUND.get();
        return unbound != null && unbound.hasReachedHandler;
    }

    static <E extends Exception> void requireBound(Function<String, E> refusal) throws E {
        if (isIgnored()) {
            String reason = "this request has a TX_XID that nothing has bound. Add Seata's interceptor, which WebMvcConfigurationSupport disables, or do not send the header";
            Veto.cast(Objects.requireNonNull(UNBOUND.get()).xid, reason);
            throw refusal.apply(Veto.refuse(reason));
        }
    }
}
