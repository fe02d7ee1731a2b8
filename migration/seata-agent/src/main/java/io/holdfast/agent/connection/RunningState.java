package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The method of a state on this thread. Its local work stays part of the state machine while it suspends the xid for a call. */
public final class RunningState {

    private static final ThreadLocal<@Nullable String> XID = new ThreadLocal<>();

    private RunningState() {
    }

    /** Returns the code that leaves the method. */
    public static Runnable enter() {
        String xid = Seata.xid();
        XID.set(xid);
        Runnable stopObserving = Veto.observe(reason -> {
            if (xid != null && Seata.xid() == null) {
                Veto.cast(xid, reason);
            }
        });
        return () -> {
            stopObserving.run();
            XID.remove();
        };
    }

    static Optional<String> xid() {
        return Optional.ofNullable(XID.get());
    }
}
