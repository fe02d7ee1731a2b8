package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.nameStartsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Interceptor;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The calls that a gRPC server receives from a transaction, before any of its interceptors. */
public final class GrpcServers {

    /** A client sends it with a retry or a hedged attempt. */
    static final String EARLIER_ATTEMPTS = "grpc-previous-rpc-attempts";
    /** Whether Seata's interceptor has seen the call that this thread is starting. */
    private static final ThreadLocal<Boolean> IS_INTERCEPTED = ThreadLocal.withInitial(() -> false);
    /** The headers of each call of a transaction, by its listener. */
    private static final TaskMap<Map<String, String>> HEADERS = new TaskMap<>();

    private GrpcServers() {
    }

    static Stream<Hook> hooks() {
        return Stream.of(onStart(GrpcServers::start),
                Hook.onSeata("integration.grpc.interceptor.server.ServerTransactionInterceptor", "interceptCall",
                        call -> () -> IS_INTERCEPTED.set(true)));
    }

    /** Selects all work for a retry, or the call of a transaction or Saga. The observer receives the headers that identify it as such. */
    public static Stream<Hook> onRequests(Function<Map<String, String>, @Nullable Completion> observer) {
        return Stream.of(onStart(call -> observer.apply(headersOf(call))),
                onCallbacks(call -> Optional.ofNullable(HEADERS.get(call.target())).map(observer).orElse(null)));
    }

    /** Selects the callbacks that run the handler of any call. */
    public static Hook onCallbacks(Interceptor interceptor) {
        return Hook.on(named("io.grpc.internal.ServerCallImpl$ServerStreamListenerImpl"),
                namedOneOf("messagesAvailable", "halfClosed", "onReady"), interceptor);
    }

    /** Selects the call of a handler, and its {@code onError}, within all interceptors. */
    public static Hook onHandlers(Interceptor interceptor) {
        return Hook.on(nameStartsWith("io.grpc.stub.ServerCalls$"), namedOneOf("onHalfClose", "onError"), interceptor);
    }

    /** The observer receives each message of a response before it is sent. */
    public static Hook onMessages(Consumer<Object> observer) {
        return Hook.on(named("io.grpc.internal.ServerCallImpl"), named("sendMessage"), call -> {
            Optional.ofNullable(call.arguments()[0]).ifPresent(observer);
            return null;
        });
    }

    /** The xid of Seata's {@code ServerListenerProxy}, whose field has another name since 2.7. */
    public static @Nullable String xidOf(Object listener) {
        return (String) Members.field(listener, Members.has(listener, "xid") ? "xid" : "rpcXid");
    }

    /** @param close the call of {@code ServerCall.close} */
    public static void setTrailer(Call close, String name, String value) {
        GrpcCalls.setHeader(close.argument(1), name, value);
    }

    private static Hook onStart(Interceptor interceptor) {
        return Hook.on(named("io.grpc.internal.ServerImpl$ServerTransportListenerImpl"), named("startWrappedCall"),
                interceptor);
    }

    private static @Nullable Completion start(Call call) {
        Map<String, String> headers = headersOf(call);
        if (headers.isEmpty()) {
            return null;
        }
        String xid = headers.get(HttpRule.XID);
        if (xid != null && headers.containsKey(EARLIER_ATTEMPTS) && !Waiver.REPEATED_CALLS.isSet()) {
            throw refuse(call, xid, "has received a retry, whose earlier attempt can have taken effect. Remove the"
                    + " retryPolicy of its client. If all calls are idempotent, set "
                    + Waiver.REPEATED_CALLS.property());
        }
        IS_INTERCEPTED.set(false);
        return () -> {
            Optional.ofNullable(call.result()).ifPresent(listener -> HEADERS.attach(listener, headers));
            if (xid != null && !IS_INTERCEPTED.get() && call.failure() == null && !Waiver.HANDED_OVER_XIDS.isSet()) {
                // Seata's starter installs none.
                throw refuse(call, xid,
                        "has received an xid that nothing binds. Add Seata's ServerTransactionInterceptor to its server");
            }
        };
    }

    private static Map<String, String> headersOf(Call start) {
        Map<String, String> found = new HashMap<>();
        // Its position depends on the version.
        Object headers = Arrays.stream(start.arguments())
                .filter(argument -> argument != null && argument.getClass().getName().equals("io.grpc.Metadata"))
                .findFirst().orElse(null);
        if (headers != null && !Infrastructure.isService(serviceOf(start))) {
            for (String name : Arrays.asList(HttpRule.XID, RequestMarker.HEADER, OutboundStep.HEADER,
                    RetryMarker.HEADER, EARLIER_ATTEMPTS)) {
                Object value = GrpcCalls.header(headers, name);
                if (!HttpRule.isMissing(value)) {
                    found.put(name, String.valueOf(value));
                }
            }
        }
        return found;
    }

    private static String serviceOf(Call start) {
        return GrpcCalls.serviceOf((String) start.argument(0));
    }

    private static IllegalStateException refuse(Call start, String xid, String problem) {
        String reason = "the gRPC service " + serviceOf(start) + " " + problem;
        Veto.cast(xid, reason);
        return new IllegalStateException(Veto.refuse(reason));
    }
}
