package io.holdfast.agent.handoff;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The attempts of one call through {@link BlockingClients}, which waits for a response and decodes it. Confined to one thread. */
final class BlockingCalls {

    /** Where a method stands between the application and the network. */
    enum Layer {
        /** Each such method is a call of its own, even within an interceptor or callback of another. It encodes and decodes. */
        CLIENT,
        /** It makes attempts for the enclosing call, if there is one. */
        TRANSPORT
    }

    private static final ThreadLocal<@Nullable BlockingCalls> CURRENT = new ThreadLocal<>();
    private static final ThreadLocal<@Nullable BlockingCalls> LAST_ENDED = new ThreadLocal<>();

    private final Layer layer;
    private final List<Caller> callers = new ArrayList<>();
    private final List<OutboundRequest> failed = new ArrayList<>();

    private BlockingCalls(Layer layer) {
        this.layer = layer;
    }

    static boolean isEntered() {
        return CURRENT.get() != null;
    }

    static @Nullable BlockingCalls current() {
        return CURRENT.get();
    }

    static void note(Caller caller) {
        Optional.ofNullable(CURRENT.get()).ifPresent(call -> call.callers.add(caller));
    }

    /** For a request that has failed, possibly before any attempt. An attempt of the same call takes precedence. */
    static void noteFailure(Supplier<OutboundRequest> request) {
        if (ThreadOrigins.current().transaction() == null) {
            return;
        }
        BlockingCalls call = CURRENT.get();
        if (call != null) {
            call.failed.add(request.get());
        } else {
            Optional.of(request.get()).filter(OutboundRequest::joins).map(OutboundRequest::describe)
                    .ifPresent(Rejections::veto);
        }
    }

    /** Returns the code that ends the method. It receives whether that has thrown. */
    static Consumer<Boolean> enter(Layer layer) {
        BlockingCalls outer = CURRENT.get();
        if (outer != null && layer == Layer.TRANSPORT) {
            int first = outer.callers.size();
            return hasFailed -> outer.report(hasFailed, first);
        }
        BlockingCalls call = new BlockingCalls(layer);
        CURRENT.set(call);
        return hasFailed -> {
            CURRENT.set(outer);
            LAST_ENDED.set(call);
            call.report(hasFailed, 0);
            call.vetoIfRejected(hasFailed);
        };
    }

    static void endDecoding(boolean hasFailed) {
        Optional.ofNullable(isEntered() ? CURRENT.get() : LAST_ENDED.get())
                .ifPresent(call -> call.report(hasFailed, 0));
    }

    /** The application cannot tell a failure after an accepted request, as in reading its body, from one without an effect. */
    private void report(boolean hasFailed, int first) {
        for (Caller caller : new ArrayList<>(callers.subList(first, callers.size()))) {
            caller.call().ifPresent(call -> {
                CallOutcome outcome = call.outcome();
                call.report(outcome == CallOutcome.ACCEPTED && hasFailed ? CallOutcome.UNKNOWN : outcome);
            });
        }
    }

    /** The client may have repeated earlier attempts, as after a challenge or on another instance. */
    private void vetoIfRejected(boolean hasFailed) {
        Optional<WritingCall> last = callers.stream().map(Caller::call).filter(Optional::isPresent).map(Optional::get)
                .reduce((earlier, later) -> later);
        if (last.isPresent()) {
            last.get().vetoIfRejected(hasFailed);
        } else if (ThreadOrigins.current().transaction() != null) {
            describeUnsent(hasFailed).ifPresent(Rejections::veto);
        }
    }

    /** Before its first attempt, a client may not have run the interceptor that adds the xid, or even have built its request. */
    private Optional<String> describeUnsent(boolean hasFailed) {
        boolean mayLackHeaders = layer == Layer.CLIENT && callers.isEmpty();
        if (failed.isEmpty()) {
            return Optional.of("an HTTP request").filter(unbuilt -> mayLackHeaders && hasFailed
                    && !Infrastructure.isCalling());
        }
        return failed.stream().filter(request -> mayLackHeaders ? request.isManaged() : request.joins()).findFirst()
                .map(OutboundRequest::describe);
    }
}
