package io.holdfast.fence.internal.workflow;

import io.holdfast.fence.BranchCall;
import io.holdfast.fence.Delivery;
import io.holdfast.fence.Fence;
import io.holdfast.fence.FenceResult;
import io.holdfast.fence.Passage;
import io.holdfast.fence.Transactions;
import io.holdfast.fence.internal.BoundTransaction;
import io.holdfast.fence.internal.BranchRows;
import io.holdfast.fence.internal.FenceDatabase;
import io.holdfast.fence.internal.InDatabase;
import io.holdfast.fence.internal.OwnTransactions;
import io.holdfast.fence.internal.SynchronousCommit;
import io.holdfast.fence.internal.TransactionSources;
import io.holdfast.fence.internal.routing.RouteSwitchCheck;
import io.holdfast.fence.internal.routing.Routed;
import io.holdfast.fence.internal.routing.Routes;
import io.holdfast.fence.internal.workflow.StepTable.Row;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Runs workflows: see {@link Fence#steps}. Thread-safe. */
public final class StepFence extends InDatabase<StepTable> implements Fence, Routed {
    private static final Duration BUSY = Duration.ofMillis(200);

    private final Transactions transactions;

    public StepFence(FenceDatabase<StepTable> database, Transactions transactions) {
        super(database);
        this.transactions = transactions;
    }

    @Override
    public Passage pass(Delivery delivery, Callable<?> method) throws Exception {
        StepLog log = new StepLog(database.rows(), transactions, delivery.call());
        return switch (delivery.call().operation()) {
            case ACTION -> run(log, delivery, method);
            case COMPENSATE -> takeBack(log, delivery, method);
            case TRY, CONFIRM, CANCEL -> throw new IllegalArgumentException("a workflow must be the action of a"
                    + " Saga, but " + delivery.call() + " is part of a TCC transaction. Use a different fence"
                    + " for this branch");
        };
    }

    private static Passage run(StepLog log, Delivery delivery, Callable<?> action) throws Exception {
        List<Row> rows = log.open(StepState.RUNNING);
        StepState state = rows.isEmpty() ? StepState.RUNNING : rows.get(0).state();
        if (state == StepState.RUNNING) {
            RecordedSteps steps = new RecordedSteps(log, rows, false, delivery.timeout());
            steps.run(action);
            state = Objects.requireNonNull(log.change(BUSY, (connection, now) -> {
                if (now == StepState.RUNNING) {
                    steps.checks().verifyEnd();
                    log.mark(connection, StepState.ENDED);
                }
                return now;
            }));
        } else if (state == StepState.ENDED) {
            awaitDurability(log);
        }
        return new Passage(switch (state) {
            case RUNNING -> FenceResult.RAN;
            case ENDED -> FenceResult.ALREADY_DONE;
            default -> FenceResult.REFUSED;
        }, null);
    }

    /** Commits a write, for the reasons of {@link BranchRows#rewrite} and {@link SynchronousCommit}. */
    private static void awaitDurability(StepLog log) throws Exception {
        log.change(BUSY, (connection, now) -> now);
    }

    /** A process with another coordinator takes an open Saga for finished, and may have deleted its steps. */
    private void requireNotForgotten(StepLog log) throws Exception {
        if (log.read().isEmpty() && TransactionSources.isOlderThan(log.call().gid(), database.keep())) {
            throw new IllegalStateException("workflow " + log.call().branchId()
                    + " has no recorded step, and its Saga is"
                    + " older than holdfast.fence.keep, so it needs manual review. Revert its steps if it has run, and"
                    + " settle the transaction. Use one coordinator for all processes that share the fence table");
        }
    }

    private Passage takeBack(StepLog log, Delivery delivery, Callable<?> compensate) throws Exception {
        requireNotForgotten(log);
        List<Row> found = log.open(StepState.CANCELLED);
        if (found.isEmpty() || found.get(0).state() == StepState.CANCELLED) {
            awaitDurability(log);
            return new Passage(found.isEmpty() ? FenceResult.EMPTY : FenceResult.ALREADY_DONE, null);
        }
        log.change(BUSY, (connection, now) -> {
            if (now != StepState.CANCELLED) {
                log.mark(connection, StepState.CANCELLING);
            }
            return now;
        });
        // From now on no run records a step.
        Callable<?> action = Objects.requireNonNull(delivery.undo(), "the delivery of a Compensate must provide"
                + " the action in Delivery.undo");
        new RecordedSteps(log, log.read(), true, delivery.timeout()).takeBack(action);
        log.change(BUSY, (connection, now) -> {
            if (now != StepState.CANCELLED) {
                compensate.call();
                log.mark(connection, StepState.CANCELLED);
            }
            return now;
        });
        return new Passage(FenceResult.RAN, null);
    }

    /**
     * Reads the database of the calling thread. Empty if it has no record of the workflow.
     *
     * @param decoder extracts the JSON from a stored result
     */
    public Optional<StepPage> describe(BranchCall call, StepPage.Query query, UnaryOperator<String> decoder)
            throws Exception {
        FenceDatabase.Use<List<Row>> read = connection -> database.layoutOf(connection).readPage(connection, call,
                query);
        return StepPage.of(transactions.selectsDatabase()
                ? transactions.onSelectedDatabase(connection -> FenceDatabase.autoCommitted(connection, read))
                : database.alone(read), query, decoder);
    }

    @Override
    public Fence within(Function<DataSource, Transactions> framework) {
        if (!(transactions instanceof OwnTransactions)) {
            return this;
        }
        DataSource source = database.source();
        return new StepFence(database,
                RouteSwitchCheck.around(BoundTransaction.within(source, framework.apply(source)), database));
    }

    @Override
    public @Nullable Routes routes() {
        return Routes.of(database, transactions);
    }

    @Override
    public String kind() {
        return "steps";
    }
}
