package io.holdfast.fence.internal.local;

import io.holdfast.api.Operation;
import io.holdfast.fence.internal.connection.WatchedTransaction;
import io.holdfast.fence.internal.jdbc.Sql;
import io.holdfast.fence.internal.protocol.Attempts;
import io.holdfast.fence.internal.protocol.Protocol;
import io.holdfast.fence.internal.state.BranchState;
import io.holdfast.fence.internal.state.Call;
import io.holdfast.fence.internal.state.Transition;
import io.holdfast.fence.internal.table.BatchRows;
import io.holdfast.fence.internal.table.FenceTable;
import io.holdfast.fence.internal.table.MariaDbFenceTable;
import io.holdfast.fence.internal.transaction.CommitVerification;
import io.holdfast.fence.internal.transaction.TransactionRunner;
import io.holdfast.fence.internal.vendor.ShardingSphere;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Passes the local fence for several first deliveries of one operation in one transaction, which is verified as described in
 * {@link CommitVerification}. After an exception, only single deliveries can tell what has committed. Thread-safe.
 */
public final class BatchFence {

    /** A method that serves all calls. */
    public interface Method {
        void run() throws Exception;
    }

    /** The methods of several Confirms. */
    public interface Methods {

        /** Runs one of them. Returns whether another one may follow in the same transaction. */
        boolean run(int index) throws Exception;
    }

    private final TransactionalFence fence;

    private BatchFence(TransactionalFence fence) {
        this.fence = fence;
    }

    /** Null unless it is the local fence. */
    public static @Nullable BatchFence of(@Nullable Protocol fence) {
        return fence instanceof TransactionalFence local && local.kind().equals("local") ? new BatchFence(local) : null;
    }

    /** Whether no framework can attach sessions or callbacks to its transactions. */
    public boolean usesPlainJdbc() {
        return fence.transactions().owner() == TransactionRunner.Owner.FENCE;
    }

    /** See {@link TransactionalFence#isManaged}. */
    public boolean isManaged() {
        return fence.isManaged();
    }

    /**
     * Runs one method for all calls.
     *
     * @throws UnexpectedRowsException if the fence would not run the method for some of them
     */
    public void passOnce(List<Call> calls, Duration timeout, Method method) throws Exception {
        Operation operation = calls.get(0).operation();
        BranchState next = Objects
                .requireNonNull(
                        Transition.of(operation, operation == Operation.ACTION ? null : BranchState.TRIED).next());
        BatchRows rows = rowsOf(calls);
        TransactionRunner transactions = fence.transactions();
        Attempts.run(transactions, timeout, () -> true, (connection, met) -> {
            WatchedTransaction watched = WatchedTransaction.availableOn(connection);
            enter(rows, connection, watched == null ? BranchState.RUNNING : next);
            if (watched != null) {
                watched.hasWritten(rows.table().table(), next,
                        same -> changeAll(rows, same, next, BranchState.RUNNING));
            }
            method.run();
            transactions.flush();
            if (transactions.hasCallbacksBeforeCommit() || transactions.hasCallbacksAfterCommit()) {
                // A callback may need the identity of one call, and cannot be repeated singly after the commit.
                throw new IllegalStateException("the method registers a transaction callback, so its calls run singly");
            }
            CommitVerification.Completion completion = same -> changeAll(rows, same, BranchState.RUNNING, next);
            CommitVerification.beforeCommit(transactions, connection, calls.get(0),
                    watched == null ? completion : same -> watched.complete(next, same, completion::complete));
            return true;
        });
    }

    /**
     * Runs a method for each Confirm. Returns how many, from the first one on, have committed. The others are unchanged.
     *
     * @throws UnexpectedRowsException as {@link #passOnce}
     */
    public int confirmInTurn(List<Call> calls, Duration timeout, Methods methods) throws Exception {
        BatchRows rows = rowsOf(calls);
        return Attempts.run(fence.transactions(), timeout, () -> true, (connection, met) -> {
            if (rows.table() instanceof MariaDbFenceTable) {
                avoidSharedSnapshot(connection);
            }
            enter(rows, connection, BranchState.RUNNING);
            int ran = 0;
            for (boolean mayContinue = true; mayContinue && ran < calls.size(); ran++) {
                mayContinue = methods.run(ran);
            }
            BatchRows confirmed = rowsOf(calls.subList(0, ran));
            BatchRows skipped = rowsOf(calls.subList(ran, calls.size()));
            CommitVerification.beforeCommit(fence.transactions(), connection, calls.get(0),
                    same -> changeAll(skipped, same, BranchState.RUNNING, BranchState.TRIED)
                            && changeAll(confirmed, same, BranchState.RUNNING, BranchState.CONFIRMED));
            return ran;
        });
    }

    private BatchRows rowsOf(List<Call> calls) throws SQLException {
        return new BatchRows((FenceTable) fence.database.rows(), calls);
    }

    private static void enter(BatchRows rows, Connection connection, BranchState state) throws SQLException {
        if (ShardingSphere.isSharded(connection)) {
            throw new SQLFeatureNotSupportedException("batches are not supported on ShardingSphere");
        }
        Set<Call> written = rows.calls().get(0).operation() == Operation.ACTION
                ? rows.insert(connection, state)
                : rows.change(connection, BranchState.TRIED, state);
        if (written.size() != rows.calls().size()) {
            throw new UnexpectedRowsException(written);
        }
    }

    private static boolean changeAll(BatchRows rows, Connection connection, BranchState from, BranchState to)
            throws SQLException {
        return rows.change(connection, from, to).size() == rows.calls().size();
    }

    /**
     * A Confirm that takes a lock and then reads expects current rows, but InnoDB would show it the snapshot of an earlier Confirm. At
     * SERIALIZABLE all reads are current. The level applies only to the transaction that the next statement begins. On PostgreSQL the
     * snapshot of a single Confirm precedes its locks too.
     */
    private static void avoidSharedSnapshot(Connection connection) throws SQLException {
        if (connection.getTransactionIsolation() == Connection.TRANSACTION_REPEATABLE_READ) {
            Sql.execute(connection, "set transaction isolation level serializable");
        }
    }
}
