package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.protocol.Veto;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
        PhaseTwo.current().ifPresent(call -> Veto.castInPhaseTwo(call.xid, reason));
    }
}
