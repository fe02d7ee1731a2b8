package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.nameEndsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The handling of one RPC, for which Seata's filter binds the xid and the branch type of the caller. Confined to its thread. */
public final class RpcHandler {

    private static final String INTEGRATION = ".seata.integration.";
    private static final ThreadLocal<@Nullable RpcHandler> CURRENT = new ThreadLocal<>();
    private static final ThreadLocal<Integer> RUNNING_ACTIONS = ThreadLocal.withInitial(() -> 0);

    private final @Nullable RpcHandler outer = CURRENT.get();
    /** Known only for Dubbo, whose filters have already run. */
    private final @Nullable String xid = Seata.xid();
    /** The first xid that the handler has had. */
    private @Nullable String boundXid = xid;
    private boolean servesAction;
    private boolean hasClosedCall;

    private RpcHandler() {
    }

    /** These must run inside the hooks that unbind the xid of a gRPC request. */
    public static List<Hook> hooks() {
        return Arrays.asList(
                DubboCalls.onImplementations(call -> {
                    refuseStream(call.argument(0));
                    return enter(call, handler -> DubboCalls.isUnfinished(call));
                }),
                Hook.onSeata("integration.grpc.interceptor.server.ServerListenerProxy", "onHalfClose",
                        call -> enter(call, handler -> !handler.hasClosedCall)),
                Hook.on(named("io.grpc.internal.ServerCallImpl"), named("close"), call -> {
                    current().ifPresent(handler -> handler.closeCall(call.argument(0)));
                    return null;
                }),
                Hook.onSeata("core.context.RootContext", "bind", call -> {
                    current().filter(handler -> handler.boundXid == null)
                            .ifPresent(handler -> handler.boundXid = (String) call.arguments()[0]);
                    return null;
                }),
                Hook.on(nameEndsWith(INTEGRATION + "sofa.rpc.TransactionContextProviderFilter")
                        .or(nameEndsWith(INTEGRATION + "motan.MotanTransactionFilter"))
                        .or(nameEndsWith(INTEGRATION + "motan.MotanTransactionProviderFilter"))
                        .or(nameEndsWith(INTEGRATION + "hsf.HsfTransactionFilter"))
                        .or(nameEndsWith(INTEGRATION + "hsf.HsfTransactionProviderFilter"))
                        .or(nameEndsWith(INTEGRATION + "brpc.TransactionPropagationServerInterceptor")),
                        namedOneOf("invoke", "filter", "aroundProcess"), call -> enter(call, handler -> false)));
    }

    /** For an action that this process registers. Returns the code that ends it. */
    public static Runnable enterAction() {
        RUNNING_ACTIONS.set(RUNNING_ACTIONS.get() + 1);
        return () -> RUNNING_ACTIONS.set(RUNNING_ACTIONS.get() - 1);
    }

    /** For an action that the caller has registered. Its local transaction can end after its body. */
    public static void noteRemoteAction() {
        current().ifPresent(handler -> handler.servesAction = true);
    }

    /** Whether this thread has the mode of a calling Try, but no branch of its own. The client then records no undo log. */
    public static boolean hasOnlyInheritedTcc() {
        return current().filter(handler -> !handler.servesAction).isPresent() && RUNNING_ACTIONS.get() == 0
                && Seata.mode() == Seata.Mode.TCC;
    }

    /** Whether the request of this thread has that xid. */
    public static boolean hasReceived(String xid) {
        return current().filter(handler -> xid.equals(handler.boundXid)).isPresent();
    }

    /** The xid of the request, if this thread has since suspended or replaced it. */
    static Optional<String> suspendedXid() {
        return current().map(handler -> handler.xid).filter(received -> !received.equals(Seata.xid()));
    }

    private static Optional<RpcHandler> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    private static Completion enter(Call call, Predicate<RpcHandler> continuesElsewhere) {
        RpcHandler handler = new RpcHandler();
        CURRENT.set(handler);
        return () -> {
            CURRENT.set(handler.outer);
            if (call.failure() == null && Seata.xid() != null && continuesElsewhere.test(handler)) {
                LostXid.vetoPendingTasks(
                        "an asynchronous RPC handler would continue without its xid. Finish its work before it returns");
            }
            if (call.failure() == null && !handler.hasClosedCall) {
                handler.requireDeliveredVetoes();
            }
        };
    }

    private void closeCall(Object grpcStatus) {
        if ((Boolean) Members.get(grpcStatus, "isOk")) {
            requireDeliveredVetoes();
        }
        hasClosedCall = true;
    }

    private void requireDeliveredVetoes() {
        Optional.ofNullable(boundXid).ifPresent(Veto::requireDelivered);
    }

    /** Its callbacks have neither the xid nor an origin, so a veto alone would not stop their writes. */
    private static void refuseStream(Object dubboInvocation) {
        String xid = Seata.xid() != null ? Seata.xid() : DubboCalls.attachment(dubboInvocation, HttpRule.XID);
        Object[] arguments = xid == null ? null : (Object[]) Members.call(dubboInvocation, "getArguments");
        if (xid != null && arguments != null && Arrays.stream(arguments).anyMatch(RpcHandler::isStreamObserver)) {
            String reason = "a Dubbo stream would continue without its xid."
                    + " Use a unary method, or call it with Seata's propagation NOT_SUPPORTED";
            if (Seata.xid() == null) {
                // The provider has no filter that binds it.
                Veto.cast(xid, reason);
            }
            throw new IllegalStateException(Veto.refuse(reason));
        }
    }

    private static boolean isStreamObserver(@Nullable Object argument) {
        return argument != null && Members.has(argument, "onNext") && Members.has(argument, "onCompleted");
    }
}
