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
 * Vetoes a servlet request to which a filter or interceptor responds with a success instead of its handler, as a flow rule, a login or an error filter can.
 * Confined to its thread.
 */
final class SubstitutedResponses {

    private enum Stage {
        FILTERS,
        INTERCEPTORS,
        HANDLER,
        /** The servlet has thrown, or set an error status. */
        FAILED
    }

    private static final ThreadLocal<@Nullable SubstitutedResponses> CURRENT = new ThreadLocal<>();

    private final String xid;
    private final Object request;
    private final Object response;
    private Stage stage = Stage.FILTERS;
    private boolean isVetoed;

    private SubstitutedResponses(Call entry, String xid) {
        this.xid = xid;
        request = entry.argument(0);
        response = entry.argument(1);
    }

    /** Install these inside the hook that calls {@link #serve}. */
    static Stream<Hook> hooks() {
        return Stream.of(ServletEntries.hook(SubstitutedResponses::enter),
                Hook.on(named("org.springframework.web.servlet.HandlerExecutionChain"), named("applyPreHandle"),
                        SubstitutedResponses::intercept),
                // The caller can commit as soon as the body is flushed. A compressing filter opens the stream for any handler.
                ServletEntries.hookOnResponses(call -> {
                    current().filter(served -> served.stage != Stage.FILTERS || call.name().equals("getWriter"))
                            .ifPresent(SubstitutedResponses::check);
                    return null;
                }, "getWriter", "getOutputStream"));
    }

    /** Returns the code that ends the request. */
    static Runnable serve(Call entry, String xid) {
        SubstitutedResponses served = new SubstitutedResponses(entry, xid);
        CURRENT.set(served);
        return () -> {
            CURRENT.remove();
            if (entry.failure() == null) {
                served.check();
            }
        };
    }

    private static Optional<SubstitutedResponses> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    private static @Nullable Completion enter(Call call) {
        SubstitutedResponses served = CURRENT.get();
        if (served == null || served.stage != Stage.FILTERS || !call.name().equals("service")) {
            return null;
        }
        served.stage = Stage.HANDLER;
        return () -> served.stage = call.failure() != null || isError(call.argument(1)) ? Stage.FAILED : Stage.HANDLER;
    }

    private static @Nullable Completion intercept(Call call) {
        SubstitutedResponses served = CURRENT.get();
        if (served == null || served.stage == Stage.FAILED) {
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

    private static boolean isError(Object response) {
        return (Integer) Members.get(response, "getStatus") >= HttpURLConnection.HTTP_BAD_REQUEST;
    }

    private void check() {
        if (isVetoed || !isSubstituted()) {
            return;
        }
        int status = (Integer) Members.get(response, "getStatus");
        isVetoed = status < HttpURLConnection.HTTP_BAD_REQUEST && status != HttpURLConnection.HTTP_NOT_MODIFIED;
        if (isVetoed) {
            LocalRollbacks.preventCommit(xid,
                    "a filter or interceptor has responded instead of the handler, with the HTTP status "
                            + status + ". Set an error status before the body");
        }
    }

    /** A filter can also be a cache for reads, or a framework that binds the xid and handles the request. */
    private boolean isSubstituted() {
        return stage == Stage.INTERCEPTORS || stage == Stage.FAILED
                || stage == Stage.FILTERS && ForwardedXid.isIgnored()
                        && HttpRule.isWriting(Members.get(request, "getMethod"));
    }
}
