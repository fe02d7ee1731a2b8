package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.failSafe;
import static net.bytebuddy.matcher.ElementMatchers.hasSuperType;
import static net.bytebuddy.matcher.ElementMatchers.nameEndsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.not;
import static net.bytebuddy.matcher.ElementMatchers.takesArgument;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Seata;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Vetoes a transaction in which the fallback of a library replaces a failure. Behind an open circuit, the agent sees no call that fails. */
final class Fallbacks {

    private static final String RESILIENCE = "io.github.resilience4j.";

    private Fallbacks() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                onResult("Resilience4j", RESILIENCE + "fallback.FallbackMethod", "fallback"),
                onResult("Resilience4j", RESILIENCE + "spring6.fallback.FallbackMethod", "fallback"),
                onResult("Spring Retry", "org.springframework.retry.support.RetryTemplate", "handleRetryExhausted"),
                onResult("Sentinel", "com.alibaba.csp.sentinel.annotation.aspectj.AbstractSentinelAspectSupport",
                        "handleFallback", "handleBlockException"),
                onResult("Sentinel", "com.alibaba.cloud.sentinel.custom.SentinelProtectInterceptor",
                        "handleBlockException"),
                // The handlers of Sentinel and Hystrix call the fallback itself by reflection.
                Hook.on(failSafe(hasSuperType(namedOneOf("org.springframework.cloud.openfeign.FallbackFactory",
                        "feign.hystrix.FallbackFactory"))), named("create"), call -> () -> veto("a Feign client")),
                Hook.on(nameEndsWith("CircuitBreaker").and(failSafe(
                        hasSuperType(named("org.springframework.cloud.client.circuitbreaker.CircuitBreaker")))),
                        named("run").and(takesArgument(1, Function.class)),
                        call -> watchLastArgument(call, "a circuit breaker")),
                Hook.on(namedOneOf(RESILIENCE + "core.SupplierUtils", RESILIENCE + "core.CallableUtils"),
                        named("recover").and(not(takesArgument(1, Predicate.class))),
                        call -> watchLastArgument(call, "Resilience4j")));
    }

    private static Hook onResult(String library, String className, String... methods) {
        return Hook.on(named(className), namedOneOf(methods), call -> () -> {
            if (call.failure() == null) {
                veto(library);
            }
        });
    }

    @SuppressWarnings("unchecked")
    private static @Nullable Completion watchLastArgument(Call call, String owner) {
        int last = call.arguments().length - 1;
        Function<Object, Object> fallback = (Function<Object, Object>) call.arguments()[last];
        if (fallback != null) {
            call.arguments()[last] = fallback.andThen(result -> {
                veto(owner);
                return result;
            });
        }
        return null;
    }

    private static void veto(String owner) {
        LocalRollbacks.mark(Seata.xid(), "a fallback of " + owner
                + " has replaced a failure, and no enclosing method has the propagation NOT_SUPPORTED");
    }
}
