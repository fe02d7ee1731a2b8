package io.holdfast.fence.internal.workflow;

import io.holdfast.fence.internal.database.FenceDatabase;
import io.holdfast.fence.internal.jdbc.Sql;
import io.holdfast.fence.internal.protocol.CallResult;
import io.holdfast.fence.internal.protocol.DeliveredCall;
import io.holdfast.fence.internal.protocol.InDatabase;
import io.holdfast.fence.internal.protocol.Protocol;
import io.holdfast.fence.internal.state.Call;
import io.holdfast.fence.internal.state.Outcome;
import io.holdfast.fence.internal.state.TransactionSources;
import io.holdfast.fence.internal.transaction.TransactionRunner;
import io.holdfast.fence.internal.workflow.StepTable.Row;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;

/** Runs workflows: see {@code Fence.steps}. Thread-safe. */
public final class StepFence extends InDatabase<StepTable> implements Protocol {
    private static final Duration BUSY = Duration.ofMillis(200);

    private final Patches.Known patches;

    public StepFence(FenceDatabase<StepTable> database, TransactionRunner transactions) {
        super(database, transactions);
        patches = new Patches.Known();
    }

    private StepFence(StepFence plain, Function<DataSource, TransactionRunner> framework) {
        super(plain, framework);
        patches = plain.patches;
    }

    @Override
    public CallResult pass(DeliveredCall delivery, Callable<?> method) throws Exception {
        StepLog log = new StepLog(database.rows(), transactions, delivery.call(), patches);
        return switch (delivery.call().operation()) {
            case ACTION -> run(log, delivery, method);
            case COMPENSATE -> takeBack(log, delivery, method);
            case TRY, CONFIRM, CANCEL -> throw new IllegalArgumentException("a workflow must be the action of a"
                    + " Saga, but " + delivery.call() + " is part of a TCC transaction. Use a different fence"
                    + " for this branch");
        };
    }

    private static CallResult run(StepLog log, DeliveredCall delivery, Callable<?> action) throws Exception {
        List<Row> rows = log.open(StepState.RUNNING);
        RecordedResults.show(rows);
        StepState state = rows.isEmpty() ? StepState.RUNNING : rows.get(0).state();
        if (state == StepState.RUNNING) {
            new RecordedSteps(log, rows, false, delivery.timeout()).run(action);
            state = Objects.requireNonNull(log.change(BUSY, (connection, now) -> {
                if (now == StepState.RUNNING) {
                    log.mark(connection, StepState.ENDED);
                }
                return now;
            }));
        } else if (state == StepState.ENDED) {
            awaitDurability(log);
        }
        return new CallResult(switch (state) {
            case RUNNING -> Outcome.RAN;
            case ENDED -> Outcome.ALREADY_DONE;
            default -> Outcome.REFUSED;
        }, null);
    }

    /** Commits a write, for the reasons of {@code BranchRows.rewrite} and {@code SynchronousCommit}. */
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

    private CallResult takeBack(StepLog log, DeliveredCall delivery, Callable<?> compensate) throws Exception {
        requireNotForgotten(log);
        List<Row> found = log.open(StepState.CANCELLED);
        if (found.isEmpty() || found.get(0).state() == StepState.CANCELLED) {
            awaitDurability(log);
            return new CallResult(found.isEmpty() ? Outcome.EMPTY : Outcome.ALREADY_DONE, null);
        }
        log.change(BUSY, (connection, now) -> {
            if (now != StepState.CANCELLED) {
                log.mark(connection, StepState.CANCELLING);
            }
            return now;
        });
        // From now on no run records a step.
        Callable<?> action = Objects.requireNonNull(delivery.undo(), "the delivery of a Compensate must provide"
                + " the action in DeliveredCall.undo");
        new RecordedSteps(log, log.read(), true, delivery.timeout()).takeBack(action);
        log.change(BUSY, (connection, now) -> {
            if (now != StepState.CANCELLED) {
                compensate.call();
                log.mark(connection, StepState.CANCELLED);
            }
            return now;
        });
        return new CallResult(Outcome.RAN, null);
    }

    /**
     * Reads the database of the calling thread. Empty if it has no record of the workflow.
     *
     * @param decoder extracts the JSON from a stored result
     */
    public Optional<StepPage> describe(Call call, StepPage.Query query, UnaryOperator<String> decoder)
            throws Exception {
        Sql.Use<List<Row>> read = connection -> database.layoutOf(connection).readPage(connection, call,
                query);
        return StepPage.of(transactions.selectsDatabase()
                ? transactions.onSelectedDatabase(connection -> Sql.autoCommitted(connection, read))
                : database.alone(read), query, decoder);
    }

    @Override
    public Protocol within(Function<DataSource, TransactionRunner> framework) {
        return transactions.owner() == TransactionRunner.Owner.FENCE ? new StepFence(this, framework) : this;
    }

    @Override
    public String kind() {
        return "steps";
    }
}
