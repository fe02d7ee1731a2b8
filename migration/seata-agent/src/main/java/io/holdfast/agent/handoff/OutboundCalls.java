package io.holdfast.agent.handoff;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import net.bytebuddy.matcher.ElementMatchers;

/** Checks calls where they would have received the xid. A call that already has one passes. */
final class OutboundCalls {

    private static final String XID = "TX_XID";
    private static final String CLOUD = "com.alibaba.cloud.seata.";

    private OutboundCalls() {
    }

    static Stream<Hook> hooks() {
        return Stream.of(
                propagator("apply", OutboundCalls::checkFeign, CLOUD + "feign.SeataFeignRequestInterceptor"),
                propagator("execute", OutboundCalls::checkFeign, CLOUD + "feign.SeataFeignClient"),
                propagator("intercept", OutboundCalls::checkRest, CLOUD + "rest.SeataRestTemplateInterceptor"),
                propagator("invoke", OutboundCalls::checkDubbo,
                        "org.apache.dubbo.seata.SeataTransactionPropagationConsumerFilter",
                        "io.seata.integration.dubbo.ApacheDubboTransactionPropagationFilter",
                        "io.seata.integration.dubbo.alibaba.AlibabaDubboTransactionPropagationFilter",
                        "org.apache.seata.integration.dubbo.alibaba.AlibabaDubboTransactionConsumerFilter"));
    }

    private static Hook propagator(String method, Consumer<Call> check, String... classNames) {
        return Hook.on(ElementMatchers.namedOneOf(classNames), ElementMatchers.named(method), call -> {
            if (LostXid.isPresent()) {
                check.accept(call);
            }
            return null;
        });
    }

    private static void checkFeign(Call call) {
        checkHttp(String.valueOf(Members.call(call.argument(0), "method")),
                ((Map<?, ?>) Members.get(call.argument(0), "headers")).containsKey(XID));
    }

    private static void checkRest(Call call) {
        checkHttp(String.valueOf(Members.call(call.argument(0), "getMethod")),
                Members.call(Members.get(call.argument(0), "getHeaders"), "getFirst", XID) != null);
    }

    private static void checkHttp(String method, boolean hasXid) {
        if (!hasXid && !method.equals("GET") && !method.equals("HEAD")) {
            LostXid.refuse("an HTTP " + method, IllegalStateException::new);
        }
    }

    private static void checkDubbo(Call call) {
        String service = ((Class<?>) Members.get(call.argument(0), "getInterface")).getName();
        // Dubbo itself fetches metadata in the background when a reference is first used.
        if (!service.startsWith("org.apache.dubbo.metadata.")
                && Members.call(call.argument(1), "getAttachment", XID) == null) {
            LostXid.refuse("a Dubbo call of " + service, IllegalStateException::new);
        }
    }
}
