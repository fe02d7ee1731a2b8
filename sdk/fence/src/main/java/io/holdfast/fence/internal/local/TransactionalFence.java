package io.holdfast.fence.internal.local;

import io.holdfast.api.OngoingException;
import io.holdfast.api.Operation;
import io.holdfast.fence.internal.connection.WatchedTransaction;
import io.holdfast.fence.internal.database.FenceDatabase;
import io.holdfast.fence.internal.database.TableLocation;
import io.holdfast.fence.internal.dialect.ShardedConnections;
import io.holdfast.fence.internal.dialect.SqlDialect;
import io.holdfast.fence.internal.dialect.WriteCounter;
import io.holdfast.fence.internal.pool.CallerConnection;
import io.holdfast.fence.internal.protocol.Attempts;
import io.holdfast.fence.internal.protocol.CallResult;
import io.holdfast.fence.internal.protocol.DeliveredCall;
import io.holdfast.fence.internal.protocol.InDatabase;
import io.holdfast.fence.internal.protocol.Protocol;
import io.holdfast.fence.internal.routing.Routes;
import io.holdfast.fence.internal.state.BranchState;
import io.holdfast.fence.internal.state.Call;
import io.holdfast.fence.internal.state.Outcome;
import io.holdfast.fence.internal.state.Transition;
import io.holdfast.fence.internal.table.BarrierTable;
import io.holdfast.fence.internal.table.BranchRows;
import io.holdfast.fence.internal.table.PostgresFenceTable;
import io.holdfast.fence.internal.transaction.CommitVerification;
import io.holdfast.fence.internal.transaction.TransactionRunner;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Writes the row of a branch in the transaction of its method, so both are committed or neither. Thread-safe. */
public final class TransactionalFence extends InDatabase<BranchRows> implements Protocol {
    private final String kind;

    public TransactionalFence(String kind, FenceDatabase<BranchRows> database, TransactionRunner transactions) {
        super(database, transactions);
        this.kind = kind;
    }

    private TransactionalFence(TransactionalFence plain, Function<DataSource, TransactionRunner> framework) {
        super(plain, framework);
        kind = plain.kind;
    }

    /** What one transaction has committed; {@code ongoing} if the method has to run again. */
    private record Committed(CallResult passage, @Nullable OngoingException ongoing) {}

    @Override
    public CallResult pass(DeliveredCall delivery, Callable<?> method) throws Exception {
        BranchRows rows = database.rows();
        Call call = delivery.call();
        AtomicBoolean begun = new AtomicBoolean();
        Committed committed = Attempts.run(transactions, delivery.timeout(), begun::get, (connection, met) -> {
            // On PostgreSQL, a duplicate key would abort the transaction of the caller.
            boolean mayExist = met || rows instanceof BarrierTable && CallerConnection.isHeld()
                    && SqlDialect.of(connection) == SqlDialect.POSTGRESQL;
            WatchedTransaction watched = WatchedTransaction.availableOn(connection);
            Transition transition = watched != null && rows instanceof PostgresFenceTable table
                    ? watched.begin(table, connection, call, System.currentTimeMillis())
                    : rows.begin(connection, call, mayExist, System.currentTimeMillis());
            if (transition.result() != Outcome.RAN) {
                return new Committed(new CallResult(transition.result(), null), null);
            }
            begun.set(true);
            Committed result = run(method);
            BranchState next = result.ongoing() == null
                    ? Objects.requireNonNull(transition.next())
                    : Transition.ongoing(call.operation());
            CommitVerification.Completion completion = same -> rows.complete(same, call, next,
                    System.currentTimeMillis());
            CommitVerification.beforeCommit(transactions, connection, call,
                    watched != null && rows instanceof PostgresFenceTable
                            ? same -> watched.complete(next, same, completion::complete)
                            : completion);
            return result;
        });
        if (committed.ongoing() != null) {
            throw committed.ongoing();
        }
        return committed.passage();
    }

    private static Committed run(Callable<?> method) throws Exception {
        try {
            return new Committed(new CallResult(Outcome.RAN, method.call()), null);
        } catch (OngoingException e) {
            return new Committed(new CallResult(Outcome.RAN, null), e);
        }
    }

    /** As {@code Fence.enter}. */
    public boolean enter(Call call, Connection transaction) throws SQLException {
        BranchRows rows = database.rows();
        long nowMillis = System.currentTimeMillis();
        if (call.operation() == Operation.CONFIRM && rows.confirm(transaction, call, nowMillis)) {
            return true;
        }
        BranchState found = rows.enter(transaction, call, false, nowMillis);
        Transition transition = Transition.of(call.operation(), found);
        if (!transition.result().isSuccess()) {
            throw new CancelledBeforeException(call);
        }
        if (found != null && transition.result() == Outcome.RAN) {
            rows.markRunning(transaction, call, nowMillis);
            rows.complete(transaction, call, Objects.requireNonNull(transition.next()), nowMillis);
        }
        return transition.result() == Outcome.RAN;
    }

    @Override
    public Protocol within(Function<DataSource, TransactionRunner> framework) {
        return transactions.owner() == TransactionRunner.Owner.FENCE ? new TransactionalFence(this, framework) : this;
    }

    /** Whether this thread has a transaction open on the database that it has selected. */
    public boolean isOnOpenTransaction() throws SQLException {
        Connection open = transactions.currentConnection();
        Routes routes = routes();
        return open != null
                && (routes == null || !routes.isSelectable() || routes.routeOf(open).equals(routes.current()));
    }

    TransactionRunner transactions() {
        return transactions;
    }

    /** Whether a framework opens its transactions, and not code of the application. */
    public boolean isManaged() {
        return transactions.owner() == TransactionRunner.Owner.FRAMEWORK;
    }

    /** @throws IllegalStateException if the transaction of a caller has another schema or role than the connections of its pool */
    public void requireSessionOfPool(Connection caller) throws SQLException {
        TableLocation location = database.location();
        if (location != null) {
            location.requireSessionOfPool(caller);
        }
    }

    public boolean hasRow(Call call, Connection transaction) throws SQLException {
        return database.rows().hasRow(transaction, call);
    }

    /** As {@code Fence.watchWrites}. */
    public @Nullable BooleanSupplier watchWrites(Call call) throws SQLException {
        Connection connection = transactions.currentConnection();
        if (connection == null) {
            return null;
        }
        WriteCounter writes = new WriteCounter(connection, SqlDialect.of(connection), call);
        return () -> {
            transactions.flush();
            try {
                // The counter does not see another shard, and a rollback would hide a write there.
                ShardedConnections.requireAtomic(connection, ShardedConnections.subject(call));
            } catch (SQLException e) {
                return false;
            }
            return writes.progress() == WriteCounter.Progress.UNCHANGED && !transactions.hasCallbacksBeforeCommit()
                    && !transactions.hasCallbacksAfterCommit();
        };
    }

    @Override
    public boolean skipsUndoOfFailure() {
        return true;
    }

    @Override
    public String kind() {
        return kind;
    }
}
