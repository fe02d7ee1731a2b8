package io.holdfast.fence.internal;

import io.holdfast.fence.BranchCall;
import io.holdfast.fence.Fence;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Passes the local fence for several Confirms in one transaction. All rows are {@code running} while the methods run, as described in
 * {@link CommitVerification}. Thread-safe.
 */
public final class BatchFence {

    private static final ThreadLocal<@Nullable Statements> STATEMENTS = new ThreadLocal<>();

    /** The Confirm methods of a batch. */
    public interface Methods {

        /** Runs one of them. Returns whether another one may follow in the same transaction. */
        boolean run(int index) throws Exception;
    }

    private static final class Statements {
        final Set<String> seen = new HashSet<>();
        @Nullable
        String unshareable;
    }

    private final TransactionalFence fence;
    private final ShareableSql shareableSql = new ShareableSql();

    private BatchFence(TransactionalFence fence) {
        this.fence = fence;
    }

    /** Null unless it is the local fence. */
    public static @Nullable BatchFence of(Fence fence) {
        return fence instanceof TransactionalFence local && local.kind().equals("local") ? new BatchFence(local) : null;
    }

    /** Whether no framework can attach sessions or callbacks to its transactions. */
    public boolean usesPlainJdbc() {
        return fence.transactions() instanceof OwnTransactions;
    }

    /** See {@link TransactionalFence#isManaged}. */
    public boolean isManaged() {
        return fence.isManaged();
    }

    /** Called for each statement of a business method. */
    static void beforeStatement(String sql) {
        Statements statements = STATEMENTS.get();
        if (statements != null && statements.seen.add(sql) && !ShareableSql.includes(sql)) {
            markUnshareable("runs SQL that may keep state per transaction");
        }
    }

    /** Called when a business method uses a connection that cannot see the uncommitted writes of its transaction. */
    public static void beforeOtherConnection() {
        markUnshareable("uses another connection");
    }

    /**
     * The Confirm on this thread needs its own transaction. If it is the first of a batch, it commits alone. Otherwise the batch rolls back.
     * No effect outside a batch.
     */
    public static void markUnshareable(String reason) {
        Statements statements = STATEMENTS.get();
        if (statements != null) {
            statements.unshareable = reason;
        }
    }

    /**
     * Returns how many of the calls, from the first one on, have committed. The others are unchanged.
     *
     * @throws Exception if a branch is not in the state tried, or anything fails. Only single deliveries can then tell what has committed
     */
    public int confirm(List<BranchCall> calls, Duration timeout, Methods methods) throws Exception {
        FenceTable table = (FenceTable) fence.database.rows();
        return Attempts.run(fence.transactions(), timeout, () -> true, (connection, met) -> {
            if (table instanceof H2FenceTable || ShardedConnections.isSharded(connection)) {
                throw new SQLFeatureNotSupportedException("batches are not supported on H2 and ShardingSphere");
            }
            if (table instanceof MariaDbFenceTable) {
                avoidSharedSnapshot(connection);
            } else {
                shareableSql.verifyCatalog(connection);
            }
            BatchRows rows = new BatchRows(table, connection);
            rows.change(calls, BranchState.TRIED, BranchState.RUNNING);
            int ran = run(methods, calls.size());
            fence.transactions().beforeCommit(() -> {
                rows.change(calls.subList(ran, calls.size()), BranchState.RUNNING, BranchState.TRIED);
                rows.change(calls.subList(0, ran), BranchState.RUNNING, BranchState.CONFIRMED);
            });
            return ran;
        });
    }

    /**
     * A Confirm that takes a lock and then reads expects current rows, but InnoDB would show it the snapshot of an earlier Confirm. At
     * SERIALIZABLE all reads are current. The level applies only to the transaction that the next statement begins. On PostgreSQL the
     * snapshot of a single Confirm precedes its locks too.
     */
    private static void avoidSharedSnapshot(Connection connection) throws SQLException {
        if (connection.getTransactionIsolation() == Connection.TRANSACTION_REPEATABLE_READ) {
            try (Statement statement = connection.createStatement()) {
                statement.execute("set transaction isolation level serializable");
            }
        }
    }

    private static int run(Methods methods, int count) throws Exception {
        Statements statements = new Statements();
        STATEMENTS.set(statements);
        try {
            for (int index = 0; index < count; index++) {
                boolean mayContinue = methods.run(index);
                if (statements.unshareable != null && index > 0) {
                    throw new IllegalStateException("a Confirm " + statements.unshareable);
                }
                if (!mayContinue || statements.unshareable != null) {
                    return index + 1;
                }
            }
            return count;
        } finally {
            STATEMENTS.remove();
        }
    }
}
