package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.handoff.DubboCalls;
import io.holdfast.agent.handoff.RecordedEffects;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Applies the rule of {@link RejectedRequests} to the handlers of Dubbo and gRPC in AT and XA mode. Confined to its thread. */
final class RejectedRpcs {

    private static final ThreadLocal<@Nullable RejectedRpcs> CURRENT = new ThreadLocal<>();

    private final String xid;
    private final RecordedEffects effects;

    private RejectedRpcs(String xid) {
        this.xid = xid;
        effects = RecordedEffects.record(xid);
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                DubboCalls.onImplementations(call -> serve(Seata.xid(), () -> DubboCalls.hasFailed(call))),
                Hook.onSeata("integration.grpc.interceptor.server.ServerListenerProxy", "onHalfClose",
                        call -> serve((String) Members.field(call.target(), "xid"), () -> call.failure() != null)),
                Hook.on(named("io.grpc.internal.ServerCallImpl"), named("close"), RejectedRpcs::close));
    }

    private static Completion serve(@Nullable String xid, BooleanSupplier hasFailed) {
        RejectedRpcs outer = CURRENT.get();
        RejectedRpcs rpc = xid == null ? null : new RejectedRpcs(xid);
        CURRENT.set(rpc);
        return () -> {
            CURRENT.set(outer);
            if (rpc != null) {
                rpc.effects.stop();
                if (hasFailed.getAsBoolean()) {
                    rpc.reject();
                }
            }
        };
    }

    private static @Nullable Completion close(Call call) {
        RejectedRpcs rpc = CURRENT.get();
        if (rpc != null && !(Boolean) Members.get(call.argument(0), "isOk")) {
            rpc.reject();
        }
        return null;
    }

    private void reject() {
        if (Seata.mode() == Seata.Mode.AT || Seata.mode() == Seata.Mode.XA) {
            RejectedRequests.vetoIfWritten(xid, effects, "an RPC handler has failed");
        }
    }
}
