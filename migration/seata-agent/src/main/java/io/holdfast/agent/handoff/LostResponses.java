package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.JdkHook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.setting.Waiver;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Vetoes a transaction whose HTTP client can repeat a writing request on its own. Each attempt would commit as a branch. */
final class LostResponses {

    private static final String PARSER = "sun.net.www.http.HttpClient";
    private static final ThreadLocal<@Nullable LostResponses> AWAITED = new ThreadLocal<>();

    private final Origin origin;
    private final Object method;
    private final Object url;
    private boolean isParsing;

    LostResponses(Origin origin, Object method, Object url) {
        this.origin = origin;
        this.method = method;
        this.url = url;
    }

    static Stream<JdkHook> jdkHooks() {
        return Stream.of(JdkHook.around(HttpClients.URL_CONNECTION, named("getInputStream0"), LostResponses::await),
                JdkHook.onFailure(PARSER, named("parseHTTP"),
                        failure -> Optional.ofNullable(AWAITED.get()).ifPresent(LostResponses::veto)),
                JdkHook.around(PARSER, named("parseHTTP"), client -> {
                    LostResponses request = AWAITED.get();
                    return request == null ? null : request.parse();
                }));
    }

    private static @Nullable Runnable await(Object target) {
        Origin origin = ThreadOrigins.current().transaction();
        if (origin == null) {
            return null;
        }
        HttpURLConnection connection = (HttpURLConnection) target;
        AWAITED.set(new LostResponses(origin, connection.getRequestMethod(), connection.getURL()));
        return AWAITED::remove;
    }

    /** The parser calls itself once it has sent the request again. */
    private Runnable parse() {
        if (isParsing) {
            veto();
        }
        isParsing = true;
        return () -> isParsing = false;
    }

    /** Apache's client 5 also repeats a request after the status 503, with which a proxy reports a lost response. */
    Completion after(Call attempt) {
        return () -> {
            Object response = attempt.result();
            if (attempt.failure() instanceof IOException || response != null && Members.has(response, "getCode")
                    && Members.get(response, "getCode").equals(HttpURLConnection.HTTP_UNAVAILABLE)) {
                veto();
            }
        };
    }

    private void veto() {
        if (origin.submitter != Submitter.SUSPENDED_REQUEST && HttpRule.mayWrite(method, url)
                && !Waiver.REPEATED_CALLS.isSet()) {
            origin.veto(HttpRule.describe(method, url) + " has lost its response, so a retry could take effect twice."
                    + " Repeat the whole transaction. If all calls are idempotent, set "
                    + Waiver.REPEATED_CALLS.property());
        }
    }
}
