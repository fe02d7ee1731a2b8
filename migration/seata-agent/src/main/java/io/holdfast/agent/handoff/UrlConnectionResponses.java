package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.JdkHook;
import java.net.HttpURLConnection;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports the outcome of each attempt of an {@code HttpURLConnection}, which can repeat a {@link WritingCall} on its own. */
final class UrlConnectionResponses {

    private static final String PARSER = "sun.net.www.http.HttpClient";
    private static final ThreadLocal<@Nullable UrlConnectionResponses> AWAITED = new ThreadLocal<>();

    private final WritingCall call;
    private boolean isParsing;

    private UrlConnectionResponses(WritingCall call) {
        this.call = call;
    }

    static Stream<JdkHook> jdkHooks() {
        return Stream.of(
                JdkHook.around(HttpClients.URL_CONNECTION, named("getInputStream0"), UrlConnectionResponses::await),
                JdkHook.onResult(HttpURLConnection.class.getName(), named("getResponseCode"),
                        UrlConnectionResponses::receive),
                JdkHook.onFailure(PARSER, named("parseHTTP"), failure -> report(CallOutcome.UNKNOWN)),
                JdkHook.around(PARSER, named("parseHTTP"), client -> {
                    UrlConnectionResponses request = AWAITED.get();
                    return request == null ? null : request.parse();
                }));
    }

    /** The method calls itself to read the status. */
    private static @Nullable Runnable await(Object target) {
        Origin origin = ThreadOrigins.current().transaction();
        if (origin == null || AWAITED.get() != null) {
            return null;
        }
        HttpURLConnection connection = (HttpURLConnection) target;
        WritingCall.overHttp(origin, connection.getRequestMethod(), connection.getURL())
                .ifPresent(call -> AWAITED.set(new UrlConnectionResponses(call)));
        return AWAITED::remove;
    }

    private static void receive(@Nullable Object status) {
        if (status != null) {
            report(CallOutcome.ofStatus((Integer) status));
        }
    }

    private static void report(CallOutcome outcome) {
        Optional.ofNullable(AWAITED.get()).ifPresent(request -> request.call.report(outcome));
    }

    /** The parser calls itself once it has sent the request again. */
    private Runnable parse() {
        if (isParsing) {
            call.report(CallOutcome.UNKNOWN);
        }
        isParsing = true;
        return () -> isParsing = false;
    }
}
