package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.handoff.DubboCalls;
import io.holdfast.agent.handoff.GrpcServers;
import io.holdfast.agent.handoff.MisplacedXid;
import io.holdfast.agent.handoff.RecordedEffects;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Applies the rule of {@link RejectedRequests} to the handlers of Dubbo and gRPC in AT and XA mode. Confined to its thread. */
final class RejectedRpcs {

    private static final ThreadLocal<@Nullable RejectedRpcs> CURRENT = new ThreadLocal<>();
    /** The xid of the gRPC handler that has failed within the current callback of its server. */
    private static final ThreadLocal<@Nullable String> FAILED = new ThreadLocal<>();

    private final String xid;
    private final RecordedEffects effects;
    /** Whether a gRPC handler has sent the status OK, after which its caller can commit. */
    private boolean hasSucceeded;

    private RejectedRpcs(String xid) {
        this.xid = xid;
        effects = RecordedEffects.record(xid);
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                DubboCalls.onImplementations(call -> serve(Seata.xid(), () -> DubboCalls.hasFailed(call))),
                DubboCalls.onImplementations(call -> () -> {
                    if (CURRENT.get() != null && !DubboCalls.hasFailed(call) && !DubboCalls.isUnfinished(call)) {
                        checkResult(DubboCalls.valueOf(call));
                    }
                }),
                GrpcServers.onMessages(RejectedRpcs::checkResult),
                Hook.onSeata("integration.grpc.interceptor.server.ServerListenerProxy", "onHalfClose",
                        call -> serve(GrpcServers.xidOf(call.target()), () -> call.failure() != null)),
                GrpcServers.onCallbacks(call -> FAILED::remove),
                GrpcServers.onHandlers(RejectedRpcs::watchHandler),
                Hook.on(named("io.grpc.internal.ServerCallImpl"), named("close"), RejectedRpcs::close));
    }

    private static Completion serve(@Nullable String xid, BooleanSupplier hasFailed) {
        RejectedRpcs outer = CURRENT.get();
        RejectedRpcs rpc = xid == null ? null : new RejectedRpcs(xid);
        CURRENT.set(rpc);
        if (rpc == null) {
            return () -> CURRENT.set(outer);
        }
        Runnable stopFollowing = MisplacedXid.followResponse(rpc.xid, () -> rpc.hasSucceeded);
        return () -> {
            CURRENT.set(outer);
            stopFollowing.run();
            rpc.effects.stop();
            if (hasFailed.getAsBoolean()) {
                rpc.reject();
            }
        };
    }

    private static void checkResult(@Nullable Object result) {
        Optional.ofNullable(CURRENT.get()).filter(rpc -> ForwardedXid.isOfTransaction())
                .ifPresent(rpc -> RejectedRequests.vetoIfFailure(rpc.xid, rpc.effects, result));
    }

    private static @Nullable Completion close(Call call) {
        RejectedRpcs rpc = CURRENT.get();
        if ((Boolean) Members.get(call.argument(0), "isOk")) {
            LocalRollbacks.preventCommit(FAILED.get(),
                    "an interceptor has replaced the failure of a gRPC handler by the status OK");
            if (rpc != null) {
                return () -> rpc.hasSucceeded |= call.failure() == null;
            }
        } else if (rpc != null) {
            rpc.reject();
        }
        return null;
    }

    /** An error passes the interceptors within its method, and an exception after it. */
    private static Completion watchHandler(Call call) {
        if (call.name().equals("onError")) {
            FAILED.set(Seata.xid());
            return FAILED::remove;
        }
        return () -> FAILED.set(call.failure() == null ? null : Seata.xid());
    }

    private void reject() {
        if (hasSucceeded) {
            Veto.cast(xid,
                    "a gRPC handler has failed after onCompleted(), so its caller has seen a success. Respond last");
        } else if (Seata.mode() == Seata.Mode.AT || Seata.mode() == Seata.Mode.XA) {
            RejectedRequests.vetoIfWritten(xid, effects, "an RPC handler has failed");
        }
    }
}
