package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Tokens;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The method of a state on this thread. Its local work stays part of the state machine while it suspends the xid for a call. */
public final class RunningState {

    private static final ThreadLocal<@Nullable RunningState> CURRENT = new ThreadLocal<>();

    private final @Nullable String xid = Seata.xid();
    private final String name;
    private final boolean isReadOnly;
    private final Set<Object> completedSteps = new HashSet<>();

    private RunningState(String name, boolean isReadOnly) {
        this.name = name;
        this.isReadOnly = isReadOnly;
    }

    /** Returns the code that leaves the method. */
    public static Runnable enter(String name, boolean isReadOnly) {
        RunningState state = new RunningState(name, isReadOnly);
        String xid = state.xid;
        CURRENT.set(state);
        Runnable stopObserving = Veto.observe(reason -> {
            if (xid != null && Seata.xid() == null) {
                Veto.cast(xid, reason);
            }
        });
        return () -> {
            stopObserving.run();
            CURRENT.remove();
        };
    }

    static Optional<String> xid() {
        return Optional.ofNullable(CURRENT.get()).map(state -> state.xid);
    }

    /** The keys of a {@link SagaStep} in this attempt. */
    static Optional<Set<Object>> completedSteps() {
        return Optional.ofNullable(CURRENT.get()).map(state -> state.completedSteps);
    }

    static void checkWrite(Tokens sql) throws SQLException {
        RunningState state = CURRENT.get();
        if (state != null && state.isReadOnly && !Tables.areUnmanaged(sql)) {
            throw new SQLException(Veto.refuse("the state " + state.name
                    + " declares in IsForUpdate that it only reads, so no compensation would undo its write."
                    + " Give it a CompensateState. If the write may remain, list its table in "
                    + Waiver.UNMANAGED_TABLES.property()));
        }
    }
}
