package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.hasSuperType;
import static net.bytebuddy.matcher.ElementMatchers.nameEndsWith;
import static net.bytebuddy.matcher.ElementMatchers.nameStartsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Interceptor;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies the {@link HttpRule} to Dubbo's protocols, after all filters. Dubbo does not retry after an exception at that point. */
public final class DubboCalls {

    private DubboCalls() {
    }

    static Stream<Hook> hooks() {
        return Stream.concat(onCalls(DubboCalls::invoke), Stream.of(
                Hook.on(nameEndsWith("DubboTransactionPropagationFilter"), named("invoke"),
                        DubboCalls::keepSuspended),
                Hook.on(named("io.seata.core.context.RootContext"), named("getBranchType"),
                        DubboCalls::nameSagaAction),
                DubboReports.hook()));
    }

    /** Dubbo's filter uses the former API, which throws for the branch type of a Saga action. */
    private static @Nullable Completion nameSagaAction(Call call) throws ClassNotFoundException {
        if (Seata.isLegacyFacade(call.type()) && Seata.mode() == Seata.Mode.SAGA_ANNOTATION) {
            call.returnInstead(Members.field(
                    Class.forName("io.seata.core.model.BranchType", true, call.type().getClassLoader()),
                    Seata.Mode.SAGA.name()));
        }
        return null;
    }

    /** Older clients have one filter for both sides, which would take the call of a handler for a request, and bind its xid again. */
    private static @Nullable Completion keepSuspended(Call filter) {
        if (RpcHandler.suspendedXid().isPresent() && Seata.xid() == null) {
            filter.returnInstead(Members.call(filter.argument(0), "invoke", filter.argument(1)));
        }
        return null;
    }

    /** Selects the calls of all protocols, after their filters. */
    public static Stream<Hook> onCalls(Interceptor interceptor) {
        return Stream.of("org.apache.dubbo.rpc.protocol.", "com.alibaba.dubbo.rpc.protocol.").map(protocols -> Hook.on(
                nameStartsWith(protocols).and(hasSuperType(named(protocols + "AbstractInvoker"))),
                named("doInvoke").and(takesArguments(1)), interceptor));
    }

    /** Selects the calls of a provider's implementation, after its filters. */
    public static Hook onImplementations(Interceptor interceptor) {
        return Hook.on(nameEndsWith(".dubbo.rpc.proxy.AbstractProxyInvoker")
                .or(nameEndsWith(".dubbo.rpc.stub.StubInvoker")), named("invoke"), interceptor);
    }

    /** An injvm provider runs on the thread of its caller, or in a task that is followed. */
    private static @Nullable Completion invoke(Call call) {
        RpcHandler.suspendedXid().ifPresent(xid -> removeXid(call.argument(0), xid));
        return isInProcess(call) ? null : check(call);
    }

    /** For a call of {@link #onCalls}. */
    public static boolean isInProcess(Call call) {
        return call.type().getName().contains(".dubbo.rpc.protocol.injvm.");
    }

    /** Whether a remote call of this thread would have the {@link RequestMarker}. */
    public static boolean isOfTransaction() {
        Origin origin = ThreadOrigins.current().transaction();
        return origin != null && origin.submitter != Submitter.SAGA_STEP;
    }

    /** Dubbo copies the attachments of a request to the calls of its handler, which would thus rejoin a suspended transaction. */
    private static void removeXid(Object invocation, String suspendedXid) {
        Map<?, ?> attachments = (Map<?, ?>) Members.call(invocation,
                Members.has(invocation, "getObjectAttachments") ? "getObjectAttachments" : "getAttachments");
        if (attachments != null) {
            attachments.entrySet().removeIf(entry -> suspendedXid.equals(entry.getValue())
                    && Stream.of(HttpRule.XID, RequestMarker.HEADER)
                            .anyMatch(String.valueOf(entry.getKey())::equalsIgnoreCase));
        }
    }

    private static @Nullable Completion check(Call call) {
        ThreadOrigins thread = ThreadOrigins.current();
        // This includes the tasks of a fenced Confirm or Cancel.
        Origin origin = Optional.ofNullable(thread.lost()).orElseGet(thread::transaction);
        Object invocation = call.argument(0);
        Caller caller = origin == null && !OutboundStep.current().isPresent()
                || "$echo".equals(Members.call(invocation, "getMethodName"))
                        ? null
                        : Caller.of(origin,
                                returnsFuture(invocation) ? Caller.Style.ASYNCHRONOUS : Caller.Style.BLOCKING)
                                .orElse(null);
        if (caller == null) {
            return null;
        }
        Object url = Members.get(call.target(), "getUrl");
        Object address = Members.get(url, "getAddress");
        String xid = attachment(invocation, HttpRule.XID);
        String service = String.valueOf(Members.call(url, "getServiceInterface"));
        Optional<WritingCall> writing = caller.checkRpc("Dubbo", service, address, xid);
        // In a transaction, its failures have checks of their own, and a provider that throws can have written.
        writing.ifPresent(sent -> sent.report(CallOutcome.ACCEPTED));
        BiConsumer<String, String> attach = (name, value) -> Members.call(invocation, "setAttachment", name, value);
        if (xid != null && caller.origin.isOf(xid)) {
            caller.mark("https://" + address, attach);
        } else if (!Infrastructure.isService(service)) {
            caller.markStep("https://" + address, attach);
        }
        return OutboundStep.current().isPresent()
                ? () -> writing.ifPresent(sent -> sent.await(() -> outcomeOf(call)))
                : null;
    }

    private static Reply outcomeOf(Call call) {
        Object response = call.result();
        if (response == null || isUnfinished(call)) {
            return Reply.of(CallOutcome.UNKNOWN);
        }
        try {
            return Reply.ofResponse(hasFailed(call) ? CallOutcome.FAILED : CallOutcome.ACCEPTED,
                    DubboReports.in(call.target(), call.argument(0), response));
        } catch (RuntimeException timeoutOrLostConnection) {
            return Reply.of(CallOutcome.UNKNOWN);
        }
    }

    private static boolean returnsFuture(Object invocation) {
        return Members.has(invocation, "getInvokeMode")
                && "FUTURE".equals(String.valueOf(Members.call(invocation, "getInvokeMode")));
    }

    /** Whether a call of this invoker is work of the current thread, and not exempt as a host or as infrastructure. */
    public static boolean isManaged(Object url) {
        return !Infrastructure.isService(String.valueOf(Members.call(url, "getServiceInterface")))
                && HttpRule.isManaged("https://" + Members.get(url, "getAddress"));
    }

    /** Like {@link #isManaged}, for a call that has no host. */
    public static boolean isManagedService(String name) {
        return !Infrastructure.isService(name) && !Infrastructure.isCalling();
    }

    /** For a completed call of an invoker or filter. A pending response has not failed. */
    public static boolean hasFailed(Call call) {
        Object response = call.result();
        try {
            return response == null || (Boolean) Members.get(response, "hasException");
        } catch (RuntimeException timeoutOrLostConnection) {
            return true;
        }
    }

    /** For a completed call of an invoker that has neither failed nor a pending response. */
    public static @Nullable Object valueOf(Call call) {
        return Members.call(Objects.requireNonNull(call.result()), "getValue");
    }

    /** For a completed call of an invoker whose response is pending, as after a method has returned a future. */
    public static boolean isUnfinished(Call call) {
        Object response = call.result();
        return response != null && Members.has(response, "getResponseFuture")
                && !((Future<?>) Members.get(response, "getResponseFuture")).isDone();
    }

    /** Triple sends the names in lower case. */
    public static @Nullable String attachment(Object invocation, String name) {
        Object value = Members.call(invocation, "getAttachment", name);
        return (String) (value != null
                ? value
                : Members.call(invocation, "getAttachment", name.toLowerCase(Locale.ROOT)));
    }
}
