package io.holdfast.agent.at;

import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Repair;

/**
 * After a lock conflict, the client rolls an auto-commit write back and executes it again. The driver has emptied the batch and consumed the
 * streams by then, so the write would report success without its effect. This runs each write as a {@link Write}, which restores them.
 */
public final class RepeatedWrites {

    private RepeatedWrites() {
    }

    public static Repair repair() {
        return Repair.of("repeated writes", Hook.on(Write.EXECUTOR, "doExecute", call -> {
            Write.attachTo(call.target(), call.client());
            return null;
        }));
    }
}
