package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a request of {@code WebClient} that a chain of a transaction sends from an event loop or timer, as a retry or a later operator does.
 * The origin travels in Reactor's context.
 */
final class ReactiveChains {

    private static final String MONO = "reactor.core.publisher.Mono";
    private static final String KEY = ReactiveChains.class.getName();
    private static final ThreadLocal<Boolean> IS_REPEATING = ThreadLocal.withInitial(() -> false);

    private ReactiveChains() {
    }

    static Stream<Hook> hooks() {
        return Stream.of(
                Hook.on(namedOneOf(MONO, "reactor.core.publisher.Flux"),
                        namedOneOf("block", "blockOptional", "blockFirst", "blockLast", "toFuture", "toIterable",
                                "toStream"),
                        ReactiveChains::await),
                Hook.on(named(
                        "org.springframework.web.reactive.function.client.ExchangeFunctions$DefaultExchangeFunction"),
                        named("exchange"), call -> () -> checkOnSubscription(call)));
    }

    private static @Nullable Completion await(Call call) throws ClassNotFoundException {
        if (IS_REPEATING.get()) {
            return null;
        }
        Origin origin = ThreadOrigins.current().caller();
        if (origin == null || !Members.has(call.target(), "contextWrite") || Infrastructure.isCalling()) {
            return null;
        }
        Object context = Members.get(load(call, "reactor.util.context.Context"), "of", KEY, origin);
        Object chain = Members.get(call.target(), "contextWrite", context);
        IS_REPEATING.set(true);
        try {
            call.returnInstead(Members.call(chain, call.name(), call.arguments()));
        } finally {
            IS_REPEATING.set(false);
        }
        return null;
    }

    private static void checkOnSubscription(Call call) throws ClassNotFoundException {
        Object response = call.result();
        Class<?> mono = load(call, MONO);
        // The check of its connector sees more headers.
        if (response == null || !Members.has(mono, "deferContextual") || ThreadOrigins.current().caller() != null) {
            return;
        }
        Object request = call.argument(0);
        call.returnInstead(Members.get(mono, "deferContextual", (Function<Object, Object>) context -> {
            ((Optional<?>) Members.get(context, "getOrEmpty", KEY))
                    .ifPresent(origin -> new Caller((Origin) origin, Caller.Style.ASYNCHRONOUS)
                            .checkHttp(Members.get(request, "method"), Members.get(request, "url"),
                                    Members.call(Members.get(request, "headers"), "getFirst", HttpRule.XID)));
            return response;
        }));
    }

    private static Class<?> load(Call call, String name) throws ClassNotFoundException {
        return Class.forName(name, true, call.type().getClassLoader());
    }
}
