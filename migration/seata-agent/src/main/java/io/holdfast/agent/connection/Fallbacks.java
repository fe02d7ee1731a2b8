package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.failSafe;
import static net.bytebuddy.matcher.ElementMatchers.hasSuperType;
import static net.bytebuddy.matcher.ElementMatchers.nameEndsWith;
import static net.bytebuddy.matcher.ElementMatchers.nameStartsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.takesArgument;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import io.holdfast.agent.handoff.LostXid;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Callbacks;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.setting.Waiver;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Vetoes a transaction in which the fallback of a library replaces a failure. Behind an open circuit, the agent sees no call that fails. */
final class Fallbacks {

    private static final String RESILIENCE = "io.github.resilience4j.";
    private static final Pattern DECORATED_WORK = Pattern
            .compile("\\(L([\\w/]+(Supplier|Callable|CheckedFunction\\d?));");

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
                Hook.on(named("org.springframework.context.event.SimpleApplicationEventMulticaster"),
                        named("doInvokeListener"), call -> () -> checkListener(call)),
                // The handlers of Sentinel and Hystrix call the fallback itself by reflection.
                Hook.on(failSafe(hasSuperType(namedOneOf("org.springframework.cloud.openfeign.FallbackFactory",
                        "feign.hystrix.FallbackFactory"))), named("create"), call -> () -> veto("a Feign client")),
                Hook.on(nameEndsWith("CircuitBreaker").and(failSafe(
                        hasSuperType(named("org.springframework.cloud.client.circuitbreaker.CircuitBreaker")))),
                        named("run").and(takesArguments(2)).and(takesArgument(1, Function.class)),
                        call -> watchFunction(call, "a circuit breaker")),
                Hook.on(named(RESILIENCE + "core.CompletionStageUtils"),
                        named("recover").and(takesArgument(1, Function.class).or(takesArgument(2, Function.class))),
                        call -> watchFunction(call, "Resilience4j")),
                Hook.on(namedOneOf(RESILIENCE + "core.SupplierUtils", RESILIENCE + "core.CallableUtils",
                        RESILIENCE + "core.CheckedFunctionUtils", RESILIENCE + "core.VavrCheckedFunctionUtils",
                        RESILIENCE + "feign.DefaultFallbackHandler",
                        RESILIENCE + "feign.FallbackFactory"), nameStartsWith("lambda$"), Fallbacks::decorate));
    }

    private static Hook onResult(String library, String className, String... methods) {
        return Hook.on(named(className), namedOneOf(methods), call -> () -> {
            if (call.failure() == null) {
                veto(library);
            }
        });
    }

    private static void checkListener(Call call) {
        if (call.failure() != null && Members.field(call.target(), "errorHandler") != null) {
            LocalRollbacks.mark(Seata.xid(), "an event listener has failed, and its multicaster has an error handler");
        }
    }

    /** For a method whose last argument is the fallback. */
    @SuppressWarnings("unchecked")
    private static @Nullable Completion watchFunction(Call call, String owner) {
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

    /** Each of these lambdas first captures the work that it decorates. */
    private static @Nullable Completion decorate(Call call) throws ClassNotFoundException {
        Matcher first = DECORATED_WORK.matcher(call.descriptor());
        if (!first.lookingAt()) {
            return null;
        }
        Class<?> type = Class.forName(first.group(1).replace('/', '.'), false, call.type().getClassLoader());
        Object work = call.argument(0);
        AtomicBoolean hasFailed = new AtomicBoolean();
        // A proxy would wrap a checked exception that a supplier throws undeclared.
        call.arguments()[0] = type == Supplier.class ? (Supplier<Object>) () -> {
            hasFailed.set(true);
            Object result = ((Supplier<?>) work).get();
            hasFailed.set(false);
            return result;
        } : Callbacks.observe(type, work, (method, failure) -> hasFailed.set(true));
        return () -> {
            if (call.failure() == null && hasFailed.get()) {
                veto("Resilience4j");
            }
        };
    }

    private static void veto(String owner) {
        String event = "a fallback of " + owner
                + " has replaced a failure, and no enclosing method has the propagation NOT_SUPPORTED";
        LocalRollbacks.mark(Seata.xid(), event);
        if (!Waiver.LOCAL_ROLLBACKS.isSet()) {
            LostXid.vetoFromTask(event);
        }
    }
}
