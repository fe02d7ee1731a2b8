package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.nameEndsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.handoff.DubboCalls;
import io.holdfast.agent.handoff.DubboReports;
import io.holdfast.agent.handoff.OutboundStep;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Vetoes a transaction, or fails the request of a step or phase 2, if the cache or a filter of a Dubbo provider reports a success that its implementation has not returned. */
final class SubstitutedRpcResponses {

    private static final ThreadLocal<@Nullable Request> CURRENT = new ThreadLocal<>();

    private static final class Request {
        private final Object invocation;
        private boolean hasSucceeded;

        Request(Object invocation) {
            this.invocation = invocation;
        }
    }

    private SubstitutedRpcResponses() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                // Dubbo 3 runs the listeners of all filters here, after the first filter has returned.
                Hook.on(nameEndsWith(".dubbo.rpc.cluster.filter.FilterChainBuilder$CallbackRegistrationInvoker"),
                        named("invoke"), call -> watch(call, call.target(), call.argument(0))),
                Hook.on(nameEndsWith(".dubbo.rpc.filter.ContextFilter"), named("invoke"),
                        call -> watch(call, call.argument(0), call.argument(1))),
                DubboCalls.onImplementations(call -> {
                    Request request = CURRENT.get();
                    return request == null ? null : () -> request.hasSucceeded = !DubboCalls.hasFailed(call);
                }));
    }

    @SuppressWarnings("ReferenceEquality")
    private static @Nullable Completion watch(Call call, Object invoker, Object invocation) {
        Request outer = CURRENT.get();
        String xid = DubboCalls.attachment(invocation, "TX_XID");
        if (xid == null && DubboCalls.attachment(invocation, OutboundStep.HEADER) == null
                || outer != null && outer.invocation == invocation
                || "$echo".equals(Members.call(invocation, "getMethodName"))) {
            return null;
        }
        Object url = Members.get(invoker, "getUrl");
        if (!"provider".equals(Members.call(url, "getParameter", "side"))) {
            return null;
        }
        Request request = new Request(invocation);
        CURRENT.set(request);
        return () -> {
            CURRENT.set(outer);
            if (!request.hasSucceeded && !DubboCalls.hasFailed(call) && (xid != null
                    || !DubboReports.isDeclined(invoker, invocation, Objects.requireNonNull(call.result())))) {
                refuse(xid, String.valueOf(Members.call(url, "getServiceInterface")));
            }
        };
    }

    private static void refuse(@Nullable String xid, String service) {
        if (Waiver.FALLBACKS.lists(service)) {
            return;
        }
        String reason = "a cache or filter of the Dubbo provider of " + service
                + " has responded with a result, although the method has failed or has not run. Respond with an exception."
                + " If the method only reads or is optional, list the interface in " + Waiver.FALLBACKS.property();
        if (xid == null) {
            throw new IllegalStateException(Veto.refuse(reason));
        }
        Veto.cast(xid, reason);
        Veto.requireDelivered(xid);
    }
}
