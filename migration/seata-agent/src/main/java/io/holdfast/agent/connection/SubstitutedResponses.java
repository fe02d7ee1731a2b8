package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.handoff.HttpRule;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.net.HttpURLConnection;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Vetoes a servlet request whose successful response is not that of its handler: a flow rule or a login skips the handler, or an envelope replaces its error.
 * Confined to its thread.
 */
final class SubstitutedResponses {

    private enum Stage {
        FILTERS,
        INTERCEPTORS,
        HANDLER
    }

    private static final ThreadLocal<@Nullable SubstitutedResponses> CURRENT = new ThreadLocal<>();

    /** Null for a request that only has the header of a step, which {@link StepRequests} fails instead. */
    private final @Nullable String xid;
    private final Object request;
    private final Object response;
    private Stage stage = Stage.FILTERS;
    /** Whether the servlet has thrown, or has had an error status. */
    private boolean hasFailed;
    private @Nullable String substitution;

    private SubstitutedResponses(Call entry, @Nullable String xid) {
        this.xid = xid;
        request = entry.argument(0);
        response = entry.argument(1);
    }

    /** Install these inside the hook that calls {@link #serve}. */
    static Stream<Hook> hooks() {
        return Stream.of(ServletEntries.hook(SubstitutedResponses::enter),
                Hook.on(named("org.springframework.web.servlet.HandlerExecutionChain"), named("applyPreHandle"),
                        SubstitutedResponses::intercept),
                ServletEntries.hookOnResponses(SubstitutedResponses::setStatus, "setStatus", "sendError"),
                // A wrapper of the response can ignore its status.
                Hook.on(named("org.springframework.web.servlet.mvc.method.annotation.HttpEntityMethodProcessor"),
                        named("handleReturnValue"), call -> {
                            current().ifPresent(served -> served.hasFailed |= isErrorEntity(call.arguments()[0]));
                            return null;
                        }),
                // The caller can commit as soon as the body is flushed. A compressing filter opens the stream for any handler.
                ServletEntries.hookOnResponses(call -> {
                    current().filter(served -> served.stage != Stage.FILTERS || call.name().equals("getWriter"))
                            .ifPresent(SubstitutedResponses::check);
                    return null;
                }, "getWriter", "getOutputStream"));
    }

    /** Returns the code that ends the request. */
    static Runnable serve(Call entry, @Nullable String xid) {
        SubstitutedResponses served = new SubstitutedResponses(entry, xid);
        CURRENT.set(served);
        return () -> {
            CURRENT.remove();
            if (entry.failure() == null) {
                served.check();
            }
        };
    }

    static void checkCurrent() {
        current().ifPresent(SubstitutedResponses::check);
    }

    /** Describes it, if the response so far is one. */
    Optional<String> findSubstitution() {
        check();
        return Optional.ofNullable(substitution);
    }

    boolean hasReachedServlet() {
        return stage != Stage.FILTERS;
    }

    void enterInterceptors() {
        stage = Stage.INTERCEPTORS;
    }

    void enterHandler() {
        stage = Stage.HANDLER;
    }

    void noteFailure() {
        hasFailed = true;
    }

    static Optional<SubstitutedResponses> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    private static @Nullable Completion enter(Call call) {
        SubstitutedResponses served = CURRENT.get();
        if (served == null || served.stage != Stage.FILTERS || !call.name().equals("service")) {
            return null;
        }
        served.stage = Stage.HANDLER;
        return () -> served.hasFailed |= call.failure() != null || isError(Members.get(call.argument(1), "getStatus"));
    }

    /** A framework that runs as a filter can withdraw its 404, and pass the request on. */
    private static @Nullable Completion setStatus(Call call) {
        SubstitutedResponses served = CURRENT.get();
        if (served == null || served.stage == Stage.FILTERS) {
            return null;
        }
        return () -> {
            if (isError(call.argument(0))) {
                served.hasFailed = true;
            } else if (served.hasFailed) {
                served.check();
            }
        };
    }

    private static @Nullable Completion intercept(Call call) {
        SubstitutedResponses served = CURRENT.get();
        if (served == null || served.hasFailed) {
            return null;
        }
        served.stage = Stage.INTERCEPTORS;
        return () -> {
            if (call.failure() == null && Boolean.FALSE.equals(call.result())) {
                served.check();
            }
            served.stage = Stage.HANDLER;
        };
    }

    static boolean isError(Object status) {
        return (Integer) status >= HttpURLConnection.HTTP_BAD_REQUEST;
    }

    /** Before Spring 6, {@code getStatusCode()} throws for a status that is not standard. */
    private static boolean isErrorEntity(@Nullable Object result) {
        if (result == null || !Members.has(result, "getStatusCode")) {
            return false;
        }
        return isError(Members.has(result, "getStatusCodeValue")
                ? Members.get(result, "getStatusCodeValue")
                : Members.get(Members.get(result, "getStatusCode"), "value"));
    }

    private void check() {
        if (substitution != null || !isSubstituted()) {
            return;
        }
        int status = (Integer) Members.get(response, "getStatus");
        if (status < HttpURLConnection.HTTP_BAD_REQUEST && status != HttpURLConnection.HTTP_NOT_MODIFIED) {
            String event = hasFailed
                    ? "a filter or advice has replaced the failure of the handler"
                    : "a filter or interceptor has responded instead of the handler";
            substitution = event + ", with the HTTP status " + status + ". Set an error status before the body";
            LocalRollbacks.preventCommit(xid, substitution);
        }
    }

    /** A filter can also be a cache for reads without the xid, or a framework that binds the xid and handles the request. */
    private boolean isSubstituted() {
        return hasFailed || stage == Stage.INTERCEPTORS
                || stage == Stage.FILTERS && xid != null && ForwardedXid.isIgnored()
                        && (xid.equals(Members.call(request, "getHeader", "TX_XID"))
                                || HttpRule.isWriting(Members.get(request, "getMethod")));
    }
}
