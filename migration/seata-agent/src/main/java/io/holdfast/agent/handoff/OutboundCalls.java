package io.holdfast.agent.handoff;

import static io.holdfast.agent.handoff.HttpRule.XID;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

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
        Object request = call.argument(0);
        String url = (String) Members.get(request, "url");
        // A template usually gets its host only after the interceptors.
        Object target = !url.startsWith("http") && Members.has(request, "feignTarget")
                ? Members.call(request, "feignTarget")
                : null;
        checkHttp(String.valueOf(Members.call(request, "method")),
                target == null ? url : String.valueOf(Members.call(target, "url")),
                ((Map<?, ?>) Members.get(request, "headers")).get(XID));
    }

    private static void checkRest(Call call) {
        Object request = call.argument(0);
        checkHttp(String.valueOf(Members.call(request, "getMethod")), Members.get(request, "getURI"),
                Members.call(Members.get(request, "getHeaders"), "getFirst", XID));
    }

    private static void checkHttp(String method, Object url, @Nullable Object xid) {
        if (HttpRule.isViolated(method, url, xid)) {
            LostXid.refuse(HttpRule.describe(method, url), IllegalStateException::new);
        }
    }
}
