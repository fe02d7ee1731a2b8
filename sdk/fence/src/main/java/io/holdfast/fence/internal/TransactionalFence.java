package io.holdfast.fence.internal;

import io.holdfast.api.OngoingException;
import io.holdfast.api.Operation;
import io.holdfast.fence.BranchCall;
import io.holdfast.fence.Delivery;
import io.holdfast.fence.Dialect;
import io.holdfast.fence.Fence;
import io.holdfast.fence.FenceResult;
import io.holdfast.fence.Passage;
import io.holdfast.fence.Transactions;
import io.holdfast.fence.internal.routing.RouteSwitchCheck;
import io.holdfast.fence.internal.routing.Routed;
import io.holdfast.fence.internal.routing.Routes;
import io.holdfast.fence.internal.workflow.StepProgress;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Writes the row of a branch in the transaction of its method, so both are committed or neither. Thread-safe. */
public final class TransactionalFence extends InDatabase<BranchRows> implements Fence, Routed {
    private final String kind;
    private final Transactions transactions;
    private final Map<String, SessionVariables> variablesByRoute = new ConcurrentHashMap<>();

    public TransactionalFence(String kind, FenceDatabase<BranchRows> database, Transactions transactions) {
        super(database);
        this.kind = kind;
        this.transactions = transactions;
    }

    /** What one transaction has committed; {@code ongoing} if the method has to run again. */
    private record Committed(Passage passage, @Nullable OngoingException ongoing) {}

    @Override
    public Passage pass(Delivery delivery, Callable<?> method) throws Exception {
        BranchRows rows = database.rows();
        BranchCall call = delivery.call();
        AtomicBoolean begun = new AtomicBoolean();
        Committed committed = Attempts.run(transactions, delivery.timeout(), begun::get, (connection, met) -> {
            // On PostgreSQL, a duplicate key would abort the transaction of the caller.
            boolean mayExist = met || rows instanceof BarrierTable && CallerConnection.isHeld()
                    && DialectDetection.of(connection) == Dialect.POSTGRESQL;
            WatchedTransaction watched = WatchedTransaction.availableOn(connection);
            Transition transition = watched != null && rows instanceof PostgresFenceTable table
                    ? watched.begin(table, connection, call, System.currentTimeMillis())
                    : rows.begin(connection, call, mayExist, System.currentTimeMillis());
            if (transition.result() != FenceResult.RAN) {
                return new Committed(new Passage(transition.result(), null), null);
            }
            begun.set(true);
            Committed result = run(method);
            BranchState next = result.ongoing() == null
                    ? Objects.requireNonNull(transition.next())
                    : Transition.ongoing(call.operation());
            CommitVerification.beforeCommit(transactions, connection, call,
                    same -> watched != null && rows instanceof PostgresFenceTable table
                            ? watched.complete(table, same, call, next, System.currentTimeMillis())
                            : rows.complete(same, call, next, System.currentTimeMillis()));
            return result;
        });
        if (committed.ongoing() != null) {
            throw committed.ongoing();
        }
        return committed.passage();
    }

    private static Committed run(Callable<?> method) throws Exception {
        try {
            return new Committed(new Passage(FenceResult.RAN, method.call()), null);
        } catch (OngoingException e) {
            return new Committed(new Passage(FenceResult.RAN, null), e);
        }
    }

    @Override
    public boolean enter(BranchCall call, Connection transaction) throws SQLException {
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
        if (found != null && transition.result() == FenceResult.RAN) {
            rows.markRunning(transaction, call, nowMillis);
            rows.complete(transaction, call, Objects.requireNonNull(transition.next()), nowMillis);
        }
        return transition.result() == FenceResult.RAN;
    }

    @Override
    public Fence within(Function<DataSource, Transactions> framework) {
        if (!(transactions instanceof OwnTransactions)) {
            return this;
        }
        DataSource source = database.source();
        return new TransactionalFence(kind, database,
                RouteSwitchCheck.around(BoundTransaction.within(source, framework.apply(source)), database));
    }

    @Override
    public @Nullable Routes routes() {
        return Routes.of(database, transactions);
    }

    /** Whether this thread has a transaction open on the database that it has selected. */
    boolean isOnOpenTransaction() throws SQLException {
        Connection open = transactions.currentConnection();
        Routes routes = routes();
        return open != null
                && (routes == null || !routes.isSelectable() || routes.routeOf(open).equals(routes.current()));
    }

    Transactions transactions() {
        return transactions;
    }

    /** Whether a framework opens its transactions, and not code of the application. */
    public boolean isManaged() {
        return transactions instanceof ForwardingTransactions;
    }

    /** @throws IllegalStateException if the transaction of a caller has another schema or role than the connections of its pool */
    public void requireSessionOfPool(Connection caller) throws SQLException {
        TableLocation location = database.location();
        if (location != null) {
            location.requireSessionOfPool(caller);
            return;
        }
        Routes routes = routes();
        Dialect dialect = DialectDetection.of(caller);
        if (routes != null && routes.isSelectable() && dialect != Dialect.H2 && !ShardedConnections.isSharded(caller)) {
            TableLocation.requireUnchanged(
                    variablesByRoute.computeIfAbsent(routes.routeOf(caller), route -> new SessionVariables(dialect)),
                    caller);
        }
    }

    public boolean hasRow(BranchCall call, Connection transaction) throws SQLException {
        return database.rows().hasRow(transaction, call);
    }

    @Override
    public @Nullable BooleanSupplier watchWrites(BranchCall call) throws SQLException {
        Connection connection = transactions.currentConnection();
        if (connection == null) {
            return null;
        }
        WriteCounter writes = new WriteCounter(connection, DialectDetection.of(connection), call);
        return () -> {
            transactions.flush();
            try {
                // The counter does not see another shard, and a rollback would hide a write there.
                ShardedConnections.requireAtomic(connection, ShardedConnections.subject(call));
            } catch (SQLException e) {
                return false;
            }
            return writes.progress() == StepProgress.UNCHANGED && !transactions.hasCallbacksBeforeCommit()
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
