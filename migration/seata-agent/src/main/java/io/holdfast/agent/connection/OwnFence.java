package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Tokens;
import java.lang.ref.WeakReference;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A state, or an action without the client's fence, needs a fence of its own, which covers one local transaction. A write on another connection during
 * that transaction would survive its rollback, so that a retry repeats it and a compensation skips it.
 */
final class OwnFence {

    /** The local transaction in which an action or state has last written on this thread. */
    private static final ThreadLocal<@Nullable OwnFence> LATEST = new ThreadLocal<>();

    private final @Nullable String xid = currentXid();
    private final WeakReference<Connection> connection;
    private final LocalTransaction transaction;

    private OwnFence(Connection connection, LocalTransaction transaction) {
        this.connection = new WeakReference<>(connection);
        this.transaction = transaction;
    }

    /** Call this once {@link LocalTransaction} has the write. */
    static void checkWrite(Connection connection, Tokens sql) throws SQLException {
        if (FencedWork.isEntered() || Tables.areUnmanaged(sql)) {
            return;
        }
        OwnFence latest = LATEST.get();
        if (latest != null && latest.isOpenBeside(connection)) {
            throw new SQLException(Veto.refuse("an action or state writes on a second connection during its local"
                    + " transaction, so its fence would not cover that write. Use one data source per step, without REQUIRES_NEW."
                    + " If the write may be repeated and need not be undone, list its table in "
                    + Waiver.UNMANAGED_TABLES.property()));
        }
        LocalTransaction transaction = LocalTransaction.on(connection);
        LATEST.set(transaction == null ? null : new OwnFence(connection, transaction));
    }

    private boolean isOpenBeside(Connection other) {
        Connection own = connection.get();
        return own != null && !own.equals(other) && transaction.equals(LocalTransaction.on(own))
                && Objects.equals(xid, currentXid());
    }

    static @Nullable String currentXid() {
        return RunningState.xid().orElse(PhaseTwo.current().map(phase -> phase.xid).orElse(Seata.xid()));
    }
}
