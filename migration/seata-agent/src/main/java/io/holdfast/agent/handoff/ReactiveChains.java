package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.nameMatches;
import static net.bytebuddy.matcher.ElementMatchers.nameStartsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows a chain of a transaction that continues on an event loop or timer, as a retry or a later operator does. The origin travels in
 * Reactor's context, to the requests of {@code WebClient} and to the tasks of schedulers.
 */
final class ReactiveChains {

    private static final String MONO = "reactor.core.publisher.Mono";
    private static final String SCHEDULED = ".*\\.(Mono|Flux)(PublishOn|SubscribeOn|Delay|Interval)\\w*\\$.+";
    private static final String KEY = ReactiveChains.class.getName();
    /** The chain that this thread is waiting for, which already has its origin. */
    private static final ThreadLocal<@Nullable Object> MARKED = new ThreadLocal<>();
    /** Spares purely reactive applications the lookup. */
    private static volatile boolean isUsed;

    private ReactiveChains() {
    }

    static Stream<Hook> hooks() {
        return Stream.of(
                Hook.on(namedOneOf(MONO, "reactor.core.publisher.Flux"),
                        namedOneOf("block", "blockOptional", "blockFirst", "blockLast", "toFuture", "toIterable",
                                "toStream"),
                        ReactiveChains::await),
                Hook.on(nameStartsWith("reactor.core.publisher.").and(nameMatches(SCHEDULED)), named("run"),
                        ReactiveChains::resume),
                Hook.on(named(
                        "org.springframework.web.reactive.function.client.ExchangeFunctions$DefaultExchangeFunction"),
                        named("exchange"), call -> () -> checkOnSubscription(call)));
    }

    @SuppressWarnings("ReferenceEquality")
    private static @Nullable Completion await(Call call) throws ClassNotFoundException {
        Object outer = MARKED.get();
        if (outer == call.target()) {
            return null;
        }
        Origin origin = ThreadOrigins.current().caller();
        if (origin == null || !Members.has(call.target(), "contextWrite") || Infrastructure.isCalling()) {
            return null;
        }
        Object context = Members.get(load(call, "reactor.util.context.Context"), "of", KEY, origin);
        Object chain = Members.get(call.target(), "contextWrite", context);
        isUsed = true;
        MARKED.set(chain);
        try {
            call.returnInstead(Members.call(chain, call.name(), call.arguments()));
        } finally {
            MARKED.set(outer);
        }
        return null;
    }

    private static @Nullable Completion resume(Call call) {
        Object subscriber = isUsed && Members.has(call.target(), "actual")
                ? Members.field(call.target(), "actual")
                : null;
        Origin origin = subscriber == null ? null : originIn(Members.get(subscriber, "currentContext")).orElse(null);
        return origin == null ? null : ThreadOrigins.current().enterNested(origin)::run;
    }

    private static Optional<Origin> originIn(Object context) {
        return ((Optional<?>) Members.get(context, "getOrEmpty", KEY)).map(Origin.class::cast);
    }

    private static void checkOnSubscription(Call call) throws ClassNotFoundException {
        Object response = call.result();
        Class<?> mono = load(call, MONO);
        if (response == null || !Members.has(mono, "deferContextual")) {
            return;
        }
        Object method = Members.get(call.argument(0), "method");
        Object url = Members.get(call.argument(0), "url");
        if (ThreadOrigins.current().caller() != null) {
            Caller.ofAsynchronousClient().ifPresent(caller -> {
                // Its connector sees more headers, but would run the operators for an error on an event loop.
                caller.checkStyle(method, url);
                call.returnInstead(ReactiveBodies.watch(caller.origin, call.argument(0), response));
            });
            return;
        }
        Class<?> requests = load(call, "org.springframework.web.reactive.function.client.ClientRequest");
        Object headers = Members.get(call.argument(0), "headers");
        call.returnInstead(Members.get(mono, "deferContextual", (Function<Object, Object>) context -> {
            Origin origin = originIn(context).orElse(null);
            if (origin == null) {
                return response;
            }
            new Caller(origin, Caller.Style.ASYNCHRONOUS).checkHttp(method, url,
                    Members.call(headers, "getFirst", HttpRule.XID));
            AtomicReference<Object> marked = new AtomicReference<>(response);
            if (Members.call(headers, "getFirst", RequestMarker.HEADER) == null) {
                RequestMarker.add(origin, url, (name, value) -> {
                    Object builder = Members.get(Members.get(requests, "from", call.argument(0)), "header", name,
                            new String[]{value});
                    marked.set(Members.get(call.target(), "exchange", Members.get(builder, "build")));
                });
            }
            return ReactiveBodies.watch(origin, call.argument(0), marked.get());
        }));
    }

    private static Class<?> load(Call call, String name) throws ClassNotFoundException {
        return Class.forName(name, true, call.type().getClassLoader());
    }
}
