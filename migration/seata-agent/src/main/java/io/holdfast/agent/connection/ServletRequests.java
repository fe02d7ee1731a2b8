package io.holdfast.agent.connection;

import io.holdfast.agent.handoff.LeakedXids;
import io.holdfast.agent.handoff.MisplacedXid;
import io.holdfast.agent.handoff.OutboundStep;
import io.holdfast.agent.handoff.RepeatedLaunchers;
import io.holdfast.agent.handoff.RequestMarker;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the checks for the beginning and the end of a servlet request, around its outermost filter or servlet. */
final class ServletRequests {

    private static final ThreadLocal<Boolean> IS_SERVING = ThreadLocal.withInitial(() -> false);

    private ServletRequests() {
    }

    static List<Hook> hooks() {
        return Stream.of(RejectedRequests.hooks(), ServletEntries.hooksOnSending(ServletRequests::beforeSending),
                Stream.of(UndeliveredVetoes.hookOnControllers(), ServletEntries.hook(ServletRequests::serve),
                        ServletEntries.hook(ServletRequests::receiveRetry)),
                SubstitutedResponses.hooks(), HandlerAdvice.hooks(), RouterFilters.hooks()).flatMap(Function.identity())
                .collect(Collectors.toList());
    }

    private static @Nullable Completion serve(Call call) {
        if (IS_SERVING.get()) {
            return null;
        }
        boolean hadXid = Seata.xid() != null;
        String received = xidOf(call.argument(0));
        Completion verifyVetoes = received == null ? null : UndeliveredVetoes.serve(call, received);
        Runnable stopFollowing = received == null
                ? null
                : MisplacedXid.followResponse(received, () -> (Boolean) Members.get(call.argument(1), "isCommitted"));
        Runnable checkStatus = received == null ? null : RejectedRequests.serve(call, received);
        Runnable checkHandler = received == null && !isOfStep(call.argument(0))
                ? null
                : SubstitutedResponses.serve(call, received);
        Completion leave = EarlyResponses.enterRequest();
        IS_SERVING.set(true);
        return () -> {
            leave.run();
            IS_SERVING.set(false);
            if (stopFollowing != null) {
                stopFollowing.run();
            }
            try {
                if (checkStatus != null) {
                    checkStatus.run();
                }
                if (checkHandler != null) {
                    checkHandler.run();
                }
                String xid = hadXid ? null : Seata.xid();
                // ForwardedXid unbinds that of the request.
                if (xid != null && !ForwardedXid.received().equals(Optional.of(xid))) {
                    LeakedXids.dropAfterRequest(xid);
                }
            } finally {
                if (verifyVetoes != null) {
                    verifyVetoes.run();
                }
            }
        };
    }

    private static @Nullable Completion receiveRetry(Call call) {
        Object request = call.argument(0);
        return Members.has(request, "getHeader")
                ? RepeatedLaunchers.receiveHeaders(name -> (String) Members.call(request, "getHeader", name))
                : null;
    }

    /** The caller can commit as soon as it has the status, so this is the last moment for a veto. */
    private static @Nullable Completion beforeSending(Call call) {
        EarlyResponses.beforeSending();
        RejectedRequests.checkCurrent();
        SubstitutedResponses.checkCurrent();
        HandledExceptions.checkCurrent();
        return null;
    }

    private static boolean isOfStep(Object request) {
        return Members.has(request, "getHeader") && Members.call(request, "getHeader", OutboundStep.HEADER) != null;
    }

    private static @Nullable String xidOf(Object request) {
        if (!Members.has(request, "getHeader")) {
            return null;
        }
        String xid = (String) Members.call(request, "getHeader", "TX_XID");
        return xid == null || xid.isEmpty() ? (String) Members.call(request, "getHeader", RequestMarker.HEADER) : xid;
    }
}
