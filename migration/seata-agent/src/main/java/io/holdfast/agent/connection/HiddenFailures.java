package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Callbacks;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Surfaces a failure that Spring or a pool discards: as a veto, as an exception of the {@code @GlobalLock} method, or as an incident. */
final class HiddenFailures {

    private static final ThreadLocal<@Nullable List<String>> UNDER_LOCK = new ThreadLocal<>();

    private HiddenFailures() {
    }

    static Hook hook() {
        return Hook.onSeata("rm.GlobalLockTemplate", "execute",
                call -> UNDER_LOCK.get() == null ? enterLock(call) : null);
    }

    /** The client continues a Confirm or Cancel after the failure of a hook that should have prepared it. */
    static Hook hookOnTccHooks() {
        String type = "integration.tx.api.fence.hook.TccHook";
        return Hook.onSeata(type + "Manager", "getHooks",
                call -> () -> call.returnInstead(((List<?>) Objects.requireNonNull(call.result())).stream()
                        .map(hook -> Callbacks.observe(Seata.type(type), hook, (method, failure) -> report(Seata.xid(),
                                "the TccHook " + hook.getClass().getName() + " has thrown in " + method.getName())))
                        .collect(Collectors.toList())));
    }

    private static Completion enterLock(Call call) {
        List<String> reasons = new ArrayList<>();
        UNDER_LOCK.set(reasons);
        return () -> {
            UNDER_LOCK.remove();
            if (!reasons.isEmpty() && call.failure() == null) {
                throw new IllegalStateException(Veto.refuse(
                        "a @GlobalLock method is incomplete, and its other local commits remain: " + reasons.get(0)));
            }
        };
    }

    /** @param xid the global transaction of the lost work, if it has one */
    static void report(@Nullable String xid, String reason) {
        if (xid != null) {
            Veto.cast(xid, reason);
            return;
        }
        Optional.ofNullable(UNDER_LOCK.get()).filter(List::isEmpty).ifPresent(reasons -> reasons.add(reason));
        RunningState.xid().ifPresent(machine -> Veto.cast(machine, reason));
        PhaseTwo.current().ifPresent(call -> Veto.raiseIncident(call.xid, reason));
    }
}
