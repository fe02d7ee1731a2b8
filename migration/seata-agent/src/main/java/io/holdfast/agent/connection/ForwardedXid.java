package io.holdfast.agent.connection;

import io.holdfast.agent.handoff.DubboCalls;
import io.holdfast.agent.handoff.GrpcServers;
import io.holdfast.agent.handoff.InProcessCalls;
import io.holdfast.agent.handoff.LostXid;
import io.holdfast.agent.handoff.RequestMarker;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** The xid in the header of a servlet, Dubbo or gRPC request, which Seata's interceptor may bind late, never, or for too long. Confined to its thread. */
final class ForwardedXid {

    private static final String GRPC = "integration.grpc.interceptor.server.";
    private static final String NOT_BOUND = "this request has a TX_XID that nothing has bound yet. Write only after Seata's filter or"
            + " interceptor, which WebMvcConfigurationSupport disables, and in a gRPC stream only in onCompleted()";
    private static final ThreadLocal<@Nullable ForwardedXid> CURRENT = new ThreadLocal<>();

    /** Where the request has its xid, with the reason to refuse a write before that is bound. */
    private enum Source {
        TX_XID(NOT_BOUND),
        /** The caller is an AT or XA transaction, or a fenced Try. */
        TX_XID_AND_MARKER(NOT_BOUND),
        MARKER("this request comes from a global transaction, but has no TX_XID. Send that header, and let proxies pass it: nginx needs"
                + " underscores_in_headers on");

        final String problem;

        Source(String problem) {
            this.problem = problem;
        }
    }

    private final String xid;
    private final Source source;
    private boolean wasBound;

    private ForwardedXid(String xid, Source source) {
        this.xid = xid;
        this.source = source;
    }

    static List<Hook> hooks() {
        return Stream.concat(GrpcServers.onRequests(headers -> receiveHeaders(headers::get)), Stream.of(
                ServletEntries.hook(call -> enter(call.argument(0))),
                Hook.on(ElementMatchers.named("org.springframework.web.servlet.FrameworkServlet"),
                        ElementMatchers.named("processRequest"), call -> dispatch(call.argument(0))),
                // It precedes the filters of a provider, including that of Seata.
                Hook.on(ElementMatchers.nameEndsWith(".dubbo.rpc.filter.ContextFilter"),
                        ElementMatchers.named("invoke"),
                        call -> receiveHeaders(name -> DubboCalls.attachment(call.argument(1), name))),
                // A provider can be configured without either filter.
                DubboCalls.onImplementations(
                        call -> CURRENT.get() == null && Seata.xid() == null
                                ? receiveHeaders(name -> DubboCalls.attachment(call.argument(0), name))
                                : null),
                // The handler of a stream starts and receives its messages before Seata binds the xid.
                Hook.onSeata(GRPC + "ServerTransactionInterceptor", "interceptCall",
                        call -> receive((String) Members.call(call.target(), "getRpcXid", call.argument(1)))),
                Hook.onSeata(GRPC + "ServerListenerProxy",
                        ElementMatchers.namedOneOf("onMessage", "onReady", "onHalfClose"),
                        call -> receive(GrpcServers.xidOf(call.target()))),
                Hook.onSeata("core.context.RootContext", "bind", call -> {
                    Optional.ofNullable(CURRENT.get()).ifPresent(request -> request.wasBound = true);
                    return null;
                }))).collect(Collectors.toList());
    }

    private static @Nullable Completion enter(Object request) {
        return Members.has(request, "getHeader")
                ? receiveHeaders(name -> (String) Members.call(request, "getHeader", name))
                : null;
    }

    private static @Nullable Completion receiveHeaders(Function<String, @Nullable String> headers) {
        String xid = headers.apply("TX_XID");
        String marked = headers.apply(RequestMarker.HEADER);
        if (xid == null || xid.isEmpty()) {
            return receive(marked, Source.MARKER);
        }
        if (marked != null && !marked.equals(xid)) {
            String reason = "the TX_XID of this request names another transaction than that of its caller."
                    + " Do not copy that header from an incoming request";
            Veto.cast(marked, reason);
            throw new IllegalStateException(Veto.refuse(reason));
        }
        return receive(xid, marked == null ? Source.TX_XID : Source.TX_XID_AND_MARKER);
    }

    private static @Nullable Completion receive(@Nullable String xid) {
        return receive(xid, Source.TX_XID);
    }

    private static @Nullable Completion receive(@Nullable String xid, Source source) {
        if (xid == null || xid.isEmpty() || CURRENT.get() != null || Seata.xid() != null) {
            return null;
        }
        CURRENT.set(new ForwardedXid(xid, source));
        // Until the xid is bound, the calls and tasks of the request would also escape its transaction.
        Runnable stopFollowing = LostXid.followUnboundRequest(xid);
        return () -> {
            CURRENT.remove();
            try {
                if (xid.equals(Seata.xid())) {
                    // The next request of this thread would join that transaction, or inherit its mode.
                    Members.call(Seata.context(), "unbindBranchType");
                    Members.call(Seata.context(), "unbind");
                }
            } finally {
                stopFollowing.run();
            }
        };
    }

    private static Completion dispatch(Object request) {
        Completion leave = enter(request);
        // Seata's interceptor also unbinds after an include or a forward, whose caller continues.
        Completion restore = CURRENT.get() != null && Seata.xid() != null ? InProcessCalls.keepContext() : null;
        return () -> {
            try {
                if (restore != null) {
                    restore.run();
                }
                if (CURRENT.get() != null && (Boolean) Members.get(request, "isAsyncStarted")) {
                    LostXid.vetoPendingTasks(
                            "an asynchronous controller would continue without its xid. Return a finished result, or do not send TX_XID");
                }
            } finally {
                if (leave != null) {
                    leave.run();
                }
            }
        };
    }

    static Optional<String> received() {
        return Optional.ofNullable(CURRENT.get()).map(request -> request.xid);
    }

    /** Whether its caller expects a rollback to undo its work. */
    static boolean isOfTransaction() {
        ForwardedXid request = CURRENT.get();
        return request != null && request.source != Source.TX_XID;
    }

    static Optional<String> unbound() {
        return Optional.ofNullable(CURRENT.get()).filter(request -> !request.wasBound).map(request -> request.xid);
    }

    static boolean isIgnored() {
        ForwardedXid request = CURRENT.get();
        return request != null && !request.wasBound;
    }

    static <E extends Exception> void requireBound(Function<String, E> refusal) throws E {
        if (isIgnored()) {
            ForwardedXid request = Objects.requireNonNull(CURRENT.get());
            String reason = request.source.problem + ". Or list the table in " + Waiver.UNMANAGED_TABLES.property();
            Veto.cast(request.xid, reason);
            throw refusal.apply(Veto.refuse(reason));
        }
    }
}
