package io.holdfast.agent.connection;

import io.holdfast.agent.handoff.RecordedEffects;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.value.FailureResults;
import java.net.HttpURLConnection;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Vetoes a servlet request that responds with an error or a redirect after it, or a service that it has called, may have written. Its caller, or an HTTP client on its own, can repeat
 * it as if it had no effect. Confined to its thread.
 */
final class RejectedRequests {

    private static final ThreadLocal<@Nullable RejectedRequests> CURRENT = new ThreadLocal<>();

    private final String xid;
    private final Object response;
    private final RecordedEffects effects;
    private boolean isVetoed;

    private RejectedRequests(String xid, Object response) {
        this.xid = xid;
        this.response = response;
        effects = RecordedEffects.record(xid);
    }

    static Stream<Hook> hooks() {
        return Stream.of(
                Hook.onSeata("rm.datasource.undo.AbstractUndoLogManager", "flushUndoLogs",
                        RejectedRequests::noteFlush),
                Hook.onSeata("rm.AbstractResourceManager", "branchRegister",
                        call -> call.argument(0).toString().equals("AT") ? null : noteWrite()),
                MvcBodies.hook(body -> {
                    checkCurrent();
                    Optional.ofNullable(CURRENT.get()).ifPresent(request -> request.checkBody(body));
                }),
                ServletEntries.hookOnResponses(call -> RejectedRequests::checkCurrent,
                        "setStatus", "sendError", "sendRedirect"));
    }

    /** Returns the code that ends the request. */
    static Runnable serve(Call call, String xid) {
        RejectedRequests request = new RejectedRequests(xid, call.argument(1));
        CURRENT.set(request);
        return () -> {
            CURRENT.remove();
            request.effects.stop();
            request.check();
        };
    }

    /** The branch of a locking read has an empty undo log, and can be repeated. */
    private static @Nullable Completion noteFlush(Call flush) {
        return Seata.undoItemsOf(flush.argument(0)).isEmpty() ? null : noteWrite();
    }

    private static @Nullable Completion noteWrite() {
        Optional.ofNullable(Seata.xid()).ifPresent(RecordedEffects::noteBranch);
        return null;
    }

    static void checkCurrent() {
        Optional.ofNullable(CURRENT.get()).ifPresent(RejectedRequests::check);
    }

    private void check() {
        if (!isVetoed && effects.mayIncludeWrites()) {
            int status = (Integer) Members.get(response, "getStatus");
            isVetoed = status >= HttpURLConnection.HTTP_MULT_CHOICE;
            if (isVetoed) {
                vetoIfWritten(xid, effects, "a request has responded with the HTTP status " + status);
            }
        }
    }

    /** The caller checks any other status. */
    private void checkBody(@Nullable Object body) {
        if ((Integer) Members.get(response, "getStatus") < HttpURLConnection.HTTP_MULT_CHOICE
                && ForwardedXid.isOfTransaction()) {
            vetoIfFailure(xid, effects, body);
        }
    }

    /** For the result of a handler, which a transaction receives as a success. */
    static void vetoIfFailure(String xid, RecordedEffects effects, @Nullable Object result) {
        if (result == null || !FailureResults.isFailure(result)) {
            return;
        }
        String event = "a handler has returned " + FailureResults.describe(result);
        if (Waiver.REJECTED_CALLS.isSet() || Waiver.LOCAL_ROLLBACKS.isSet()) {
            vetoIfWritten(xid, effects, event);
        } else {
            GlobalBoundaries.preventCommit(xid, event
                    + ", so its work can be missing. Let its caller throw. If the call only reads, use Seata's propagation"
                    + " NOT_SUPPORTED. If its callers repeat or replace such calls, set "
                    + Waiver.REJECTED_CALLS.property() + " in the service");
        }
        Veto.requireDelivered(xid);
    }

    static void vetoIfWritten(String xid, RecordedEffects effects, String rejection) {
        if (!Waiver.REPEATED_CALLS.isSet() && effects.mayIncludeWrites()) {
            GlobalBoundaries.preventCommit(xid, rejection
                    + " after it has committed a branch, or called another service with its xid. Reject it before that work."
                    + " If that work is idempotent and may remain, set " + Waiver.REPEATED_CALLS.property());
        }
    }
}
