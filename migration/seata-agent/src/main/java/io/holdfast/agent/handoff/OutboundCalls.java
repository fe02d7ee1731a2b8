package io.holdfast.agent.handoff;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Hook;
import java.util.function.Consumer;
import java.util.stream.Stream;
import net.bytebuddy.matcher.ElementMatchers;

/** Checks calls where they would have received the xid. A call that already has one passes. */
final class OutboundCalls {

    private static final String CLOUD = "com.alibaba.cloud.seata.";

    private OutboundCalls() {
    }

    static Stream<Hook> hooks() {
        return Stream.of(
                propagator("apply", OutboundCalls::checkFeign, CLOUD + "feign.SeataFeignRequestInterceptor"),
                propagator("execute", OutboundCalls::checkFeign, CLOUD + "feign.SeataFeignClient"),
                propagator("intercept", OutboundCalls::checkRest, CLOUD + "rest.SeataRestTemplateInterceptor"),
                rpcFilter("SOFA", "sofa.rpc.TransactionContextConsumerFilter", "invoke"),
                rpcFilter("Motan", "motan.MotanTransactionFilter", "filter"),
                rpcFilter("Motan", "motan.MotanTransactionConsumerFilter", "filter"),
                rpcFilter("bRPC", "brpc.TransactionPropagationClientInterceptor", "aroundProcess"),
                rpcFilter("HSF", "hsf.HsfTransactionConsumerFilter", "invoke"));
    }

    private static Hook rpcFilter(String protocol, String className, String method) {
        return propagator(method, call -> {
            LostXid.refuse("a call over " + protocol, IllegalStateException::new);
            MisplacedXid.refuse("a call over " + protocol, IllegalStateException::new);
        },
                "io.seata.integration." + className, "org.apache.seata.integration." + className);
    }

    private static Hook propagator(String method, Consumer<Call> check, String... classNames) {
        return Hook.on(ElementMatchers.namedOneOf(classNames), ElementMatchers.named(method), call -> {
            if (LostXid.isPresent() || MisplacedXid.isPresent()) {
                check.accept(call);
            }
            return null;
        });
    }

    private static void checkFeign(Call call) {
        check(OutboundRequest.ofFeign(call.argument(0)));
    }

    private static void checkRest(Call call) {
        check(OutboundRequest.ofSpring(call.argument(0)));
    }

    private static void check(OutboundRequest request) {
        if (request.lacksXid()) {
            LostXid.refuse(request.describe(), IllegalStateException::new);
        }
    }
}
