package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.handoff.DubboCalls;
import io.holdfast.agent.handoff.DubboReports;
import io.holdfast.agent.handoff.GrpcServers;
import io.holdfast.agent.handoff.OutboundStep;
import io.holdfast.agent.handoff.StepReport;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.value.FailureResults;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks a servlet, Dubbo or gRPC request of an {@link OutboundStep} like the step that has sent it. Confined to its thread. */
final class StepRequests {

    /** Stands for a response whose content is unknown. */
    private static final Object OPAQUE = new Object();
    private static final ThreadLocal<@Nullable StepRequests> CURRENT = new ThreadLocal<>();

    /** The digest of the application id, once the client has one. */
    private static volatile String application = "";

    private final StepDeclaration declared;
    private final RunningState state;
    /** Null for an RPC. */
    private final @Nullable StepExchange exchange;
    private final BooleanSupplier hasDiscardedWork = LocalRollbacks.watchMarks();
    private final Runnable stopObserving;
    /** Whether the agent has refused its work, or its handler has thrown. */
    private boolean hasFailed;
    private boolean hasResponded;
    /** The last one of a gRPC response, whose status follows. */
    private Object message = OPAQUE;

    private StepRequests(CallingStep step, @Nullable StepExchange exchange) {
        this.exchange = exchange;
        declared = step.declaration;
        state = RunningState.enter(step);
        stopObserving = Veto.observe(reason -> hasFailed = true);
    }

    static List<Hook> hooks() {
        return Stream.of(
                Stream.of(Hook.onSeata("rm.RMClient", "init", call -> {
                    application = StepReport.digest(call.arguments()[0]);
                    return null;
                }), ServletEntries.hook(StepRequests::serveServlet),
                        MvcBodies.hook(StepRequests::respondWith),
                        Hook.on(named(HandledExceptions.MVC + "DispatcherServlet"), named("processHandlerException"),
                                call -> noteException()),
                        DubboCalls.onImplementations(StepRequests::serveDubbo)),
                // These make the headers final.
                Stream.of(ServletEntries.hookOnResponses(call -> {
                    current().ifPresent(StepRequests::announce);
                    return null;
                }, "sendError", "sendRedirect")),
                ServletEntries.hooksOnSending(call -> respondWith(OPAQUE)),
                GrpcServers
                        .onRequests(headers -> serve(headers.get(OutboundStep.HEADER), null, request -> {
                        })),
                Stream.of(Hook.on(named("io.grpc.internal.ServerCallImpl"), named("close"), StepRequests::closeGrpc),
                        GrpcServers.onHandlers(call -> call.name().equals("onError")
                                ? noteException()
                                : () -> Optional.ofNullable(call.failure()).ifPresent(failure -> noteException())),
                        GrpcServers.onMessages(message -> current().ifPresent(request -> request.message = message)),
                        GrpcServers.onCallbacks(call -> call.name().equals("halfClosed")
                                ? () -> current().filter(request -> !request.hasResponded && call.failure() == null)
                                        .ifPresent(StepRequests::refuseAsynchronous)
                                : null)))
                .flatMap(hooks -> hooks).collect(Collectors.toList());
    }

    /** For a call of the Saga fence. */
    static void admitFence() {
        current().ifPresent(request -> {
            if (request.hasResponded) {
                throw request.refusal("it has responded before its work, which can still fail");
            }
            if (request.isLookup()) {
                throw request.refusal("it calls the Saga fence, although its HTTP method only reads. Use POST");
            }
        });
    }

    /** For the begin of a global transaction or state machine. */
    static void checkBegin() {
        current().filter(request -> request.declared.needsFence()).ifPresent(request -> {
            throw request.refusal("it begins a global transaction or state machine, which a retry would repeat."
                    + " If that is idempotent, list " + request.declared.name + " in "
                    + request.declared.fenceWaiver().property());
        });
    }

    private static Optional<StepRequests> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    /** A request that runs on the thread of its step is already part of that. */
    private static @Nullable Completion serve(@Nullable String header, @Nullable StepExchange exchange,
            Consumer<StepRequests> end) {
        if (header == null || StepCalls.current().isPresent()) {
            return null;
        }
        StepRequests request = new StepRequests(CallingStep.parse(header), exchange);
        CURRENT.set(request);
        return () -> {
            try {
                end.accept(request);
            } finally {
                CURRENT.remove();
                request.stopObserving.run();
                request.state.leave();
            }
        };
    }

    private static @Nullable Completion serveServlet(Call call) {
        Object servletRequest = call.argument(0);
        if (!Members.has(servletRequest, "getHeader")) {
            return null;
        }
        StepExchange exchange = new StepExchange(servletRequest, call.argument(1));
        return serve((String) Members.call(servletRequest, "getHeader", OutboundStep.HEADER), exchange, request -> {
            if (exchange.isAsynchronous()) {
                request.refuseAsynchronous();
            } else if (call.failure() == null) {
                request.respond(OPAQUE);
            } else {
                request.announce();
            }
        });
    }

    private static @Nullable Completion serveDubbo(Call call) {
        return serve(DubboCalls.attachment(call.argument(0), OutboundStep.HEADER), null, request -> {
            if (DubboCalls.isUnfinished(call)) {
                request.refuseAsynchronous();
            } else if (!DubboCalls.hasFailed(call)) {
                request.respond(DubboCalls.valueOf(call));
            }
            if (call.result() != null) {
                DubboReports.attach(call.target(), call.argument(0), Objects.requireNonNull(call.result()),
                        request.report());
            }
        });
    }

    private static @Nullable Completion closeGrpc(Call call) {
        current().ifPresent(request -> GrpcServers.setTrailer(call, StepReport.HEADER, request.report().format()));
        if ((Boolean) Members.get(call.argument(0), "isOk")) {
            current().ifPresent(request -> request.respond(request.message));
            return null;
        }
        current().ifPresent(request -> request.hasResponded = true);
        return null;
    }

    private static @Nullable Completion noteException() {
        current().ifPresent(request -> request.hasFailed |= !Waiver.LOCAL_ROLLBACKS.isSet());
        return null;
    }

    private static @Nullable Completion respondWith(@Nullable Object result) {
        current().ifPresent(request -> request.respond(result));
        return null;
    }

    /** After a refusal, the response that reports it is checked too. */
    private void respond(@Nullable Object result) {
        announce();
        if (!hasResponded && (exchange == null || exchange.isAccepted())) {
            objectionToSuccess(result).ifPresent(mistake -> {
                Optional.ofNullable(exchange).ifPresent(StepExchange::fail);
                throw refusal(mistake);
            });
        }
        hasResponded = true;
    }

    private Optional<String> objectionToSuccess(@Nullable Object result) {
        if (exchange != null && exchange.isErrorPage()) {
            return Optional.of("its error page reports a success. Respond with an error status")
                    .filter(mistake -> !exchange.announcesDecline() && !Waiver.LOCAL_ROLLBACKS.isSet());
        }
        if (StepCalls.isInFence()) {
            return Optional.of("it responds within the Saga fence, whose commit can still fail");
        }
        Optional<String> contradiction = state.objectionTo(result);
        if (contradiction.isPresent() || state.stepCalls().isFinalDecline()) {
            return contradiction;
        }
        if (hasFailed || hasDiscardedWork.getAsBoolean()) {
            return Optional.of("it reports a success after a refusal, an exception, setRollbackOnly() or a fallback."
                    + " Respond with an error");
        }
        Optional<String> substitution = findSubstitution();
        if (substitution.isPresent()) {
            return substitution;
        }
        if (result != null && !isLookup() && state.stepCalls().expectsSuccess() && FailureResults.isFailure(result)) {
            return Optional.of("it returns " + FailureResults.describe(result)
                    + ", which its caller can take for a success. Throw, or decline within the Saga fence");
        }
        if (!isLookup() && state.stepCalls().outcome().hasSkippedFence()) {
            return Optional.of(
                    "it responds without calling the Saga fence, so its result can ignore an earlier or a late attempt."
                            + " Decide within the fence. Send a query by GET, or from a state that only reads."
                            + " If the service has a fence of its own, list " + declared.name + " in "
                            + declared.fenceWaiver().property());
        }
        return Optional.empty();
    }

    /** A framework can also handle the request as a filter, and then calls the fence or another service. */
    private Optional<String> findSubstitution() {
        return SubstitutedResponses.current().filter(served -> exchange != null && !Waiver.LOCAL_ROLLBACKS.isSet())
                .flatMap(served -> !served.hasReachedServlet() && !isLookup() && declared.needsFence()
                        && state.stepCalls().outcome().isEmpty()
                                ? Optional.of(
                                        "a filter has responded instead of the handler. Respond with an error status")
                                : served.findSubstitution());
    }

    private boolean isLookup() {
        return exchange != null && exchange.isLookup();
    }

    private void announce() {
        if (exchange != null) {
            exchange.announce(report());
        }
    }

    private StepReport report() {
        return state.stepCalls().report(application);
    }

    private void refuseAsynchronous() {
        if (declared.needsFence()) {
            throw refusal("its handler is asynchronous, so its work cannot be checked. Finish that before it returns."
                    + " If it is idempotent without the Saga fence, list " + declared.name + " in "
                    + declared.fenceWaiver().property());
        }
    }

    private IllegalStateException refusal(String mistake) {
        return new IllegalStateException(Veto.refuse(declared.description + " is refused: " + mistake));
    }
}
