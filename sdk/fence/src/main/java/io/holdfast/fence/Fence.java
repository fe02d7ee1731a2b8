package io.holdfast.fence;

import io.holdfast.fence.internal.BarrierTable;
import io.holdfast.fence.internal.FenceDatabase;
import io.holdfast.fence.internal.FenceTable;
import io.holdfast.fence.internal.IntentFence;
import io.holdfast.fence.internal.OpenFence;
import io.holdfast.fence.internal.SqlIntentRows;
import io.holdfast.fence.internal.TransactionalFence;
import io.holdfast.fence.internal.workflow.StepFence;
import io.holdfast.fence.internal.workflow.StepTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Stands before the methods of a participant: idempotence, empty rollback and late Trys never reach them. Thread-safe. Only Holdfast
 * implements it.
 * <p>
 * A fence over a database looks for its table when it is used first. {@link #id} is such a use, so a call of it at the start finds a missing
 * table early.
 */
public interface Fence {

    /** As {@link #local(DataSource, FenceSettings)} with the default settings. */
    static Fence local(DataSource db) {
        return local(db, FenceSettings.defaults());
    }

    /**
     * For methods that write to this database alone. The row of the branch is part of their transaction, which this fence opens and
     * commits. The methods join it through {@link #joining}, or through the framework behind {@link FenceSettings#transactions}.
     * <p>
     * Its table is that of {@link JdbcFence}, and both can guard the same branches. Only a branch whose method has thrown
     * {@link io.holdfast.api.OngoingException} has to stay with this fence until it is done.
     *
     * @param db PostgreSQL, MariaDB, MySQL, or H2 for tests
     */
    static Fence local(DataSource db, FenceSettings settings) {
        DataSource own = JoiningDataSource.target(db);
        return new TransactionalFence("local",
                new FenceDatabase<>(own, settings, dialect -> FenceTable.of(dialect, settings.table())),
                settings.transactionsOn(own));
    }

    /** As {@link #intent(DataSource, FenceSettings)} with the default settings. */
    static Fence intent(DataSource db) {
        return intent(db, FenceSettings.defaults());
    }

    /**
     * For methods that change something beside this database: Redis, another service, files. The row of the branch is committed before the
     * method runs, and no transaction is open meanwhile. So a method may run again, and Cancel may run where Try has held nothing.
     * <p>
     * Try and Action need {@link Delivery#undo}.
     */
    static Fence intent(DataSource db, FenceSettings settings) {
        DataSource own = JoiningDataSource.target(db);
        return new IntentFence(new SqlIntentRows(
                new FenceDatabase<>(own, settings, dialect -> FenceTable.of(dialect, settings.table())),
                Transactions.of(own)));
    }

    /** As {@link #dtm(DataSource, FenceSettings)} with the default settings. */
    static Fence dtm(DataSource db) {
        return dtm(db, FenceSettings.defaults());
    }

    /** As {@link #local(DataSource, FenceSettings)}, with the barrier table of dtm's clients, which can go on using it. */
    static Fence dtm(DataSource db, FenceSettings settings) {
        DataSource own = JoiningDataSource.target(db);
        return new TransactionalFence("dtm",
                new FenceDatabase<>(own, settings, dialect -> new BarrierTable(dialect, settings.barrierTable())),
                settings.transactionsOn(own));
    }

    /** As {@link #xa(DataSource, FenceSettings)} with the default settings. */
    static Fence xa(DataSource db) {
        return xa(db, FenceSettings.defaults());
    }

    /**
     * For branches with {@link io.holdfast.api.Try#xa}, which have no other method. The database prepares what Try writes, with the row of the
     * branch, and commits it or rolls it back when the coordinator has decided. Methods join as under {@link #local(DataSource)}.
     * <p>
     * A Try that throws {@link io.holdfast.api.OngoingException} leaves nothing, and runs again.
     *
     * @param db PostgreSQL, MariaDB from 10.5 on, MySQL, or H2 in memory for tests
     * @throws IllegalArgumentException if the settings name transactions
     */
    static Fence xa(DataSource db, FenceSettings settings) {
        if (settings.transactions() != null) {
            throw new IllegalArgumentException("withTransactions is not for Fence.xa, which prepares its transactions."
                    + " Leave it out, and use Fence.joining for the methods");
        }
        return new XaFence(new FenceDatabase<>(JoiningDataSource.target(db), settings,
                dialect -> FenceTable.of(dialect, settings.table())));
    }

    /** As {@link #steps(DataSource, FenceSettings)} with the default settings. */
    static Fence steps(DataSource db) {
        return steps(db, FenceSettings.defaults());
    }

    /**
     * For workflows: actions of a Saga that consist of steps. Each step has a transaction of its own, which also records its result. An action
     * that runs again goes on after the last recorded step. Its Compensate first takes back the steps, in reverse order.
     * <p>
     * Its table has the name of {@link FenceSettings#table} and {@code _steps}. Deliveries need {@link Delivery#undo}.
     */
    static Fence steps(DataSource db, FenceSettings settings) {
        DataSource own = JoiningDataSource.target(db);
        return new StepFence(new FenceDatabase<>(own, settings, dialect -> new StepTable(dialect, settings.table())),
                settings.transactionsOn(own));
    }

    /** Lets every delivery reach the method, for participants that remember by themselves what they have done. */
    static Fence none() {
        return new OpenFence();
    }

    /**
     * The database for methods behind {@link #local(DataSource)} or {@link #dtm(DataSource)} without a framework. On the thread of a branch
     * its connections are the one with the fence row; closing, committing and setting the auto-commit mode then change nothing, and a
     * roll-back makes the call fail. Elsewhere it hands out plain connections.
     */
    static DataSource joining(DataSource db) {
        return new JoiningDataSource(JoiningDataSource.target(db));
    }

    /**
     * The same fence with the transactions of a framework, so that the database access of the framework joins them. Itself if it opens none
     * around methods, or if its settings name some.
     *
     * @param framework gives the transactions on a database
     */
    default Fence within(Function<DataSource, Transactions> framework) {
        return this;
    }

    /** Which fence it is, as in the settings: {@code local}, {@code xa}, {@code intent}, {@code steps}, {@code redis},
     * {@code dtm} or {@code none}. */
    String kind();

    /**
     * A random id that is kept beside the rows of this fence, so that a branch is confirmed and cancelled where it was tried. Empty if this
     * fence keeps none.
     *
     * @throws MissingFenceTableException if there is no table, and the settings do not allow to create it
     * @throws Exception if the rows cannot be reached
     */
    String id() throws Exception;

    /**
     * Lets one delivery pass to the participant if it has to run.
     *
     * @param method the method of the participant. It runs on this thread, at most once
     * @return the result, which is final. Unless it is {@link FenceResult#RAN}, the method has no effect
     * @throws Exception from the method, or from the database. {@link io.holdfast.api.OngoingException} keeps what the method wrote, and may
     *                   also come from the fence itself; every other exception undoes it where the fence has a transaction
     */
    Passage pass(Delivery delivery, Callable<?> method) throws Exception;

    /**
     * Notes in a transaction of the caller that an operation has taken effect. It has if that transaction commits, and a delivery of the same
     * operation waits for its end.
     *
     * @return false if the operation had taken effect before
     * @throws IllegalStateException if this fence is not part of transactions, or if the branch was cancelled before
     */
    default boolean enter(BranchCall call, Connection transaction) throws SQLException {
        throw new IllegalStateException("a fence of the kind " + kind() + " is no part of a database transaction;"
                + " allowed: Fence.local, Fence.dtm");
    }

    /**
     * Deletes finished branches that are older than {@link FenceSettings#keep}, {@value FenceSettings#CLEAN_ROWS} at most. Call it
     * regularly, and again while it returns that many.
     * <p>
     * It keeps the rows of global transactions that are still open, which it learns from the {@code Holdfast} client of this process. Without
     * a client or another source of {@link OpenTransactions} it deletes nothing.
     *
     * @return how many it has deleted
     */
    default int clean() throws Exception {
        return 0;
    }

    /** How long it remembers an action; empty if it does so for as long as the Saga is open. */
    default Optional<Duration> actionRetention() {
        return Optional.empty();
    }

    /** Whether it relies on a rollback when a Try or action fails, and does not run the Cancel or Compensate of such a branch. */
    default boolean skipsUndoOfFailure() {
        return false;
    }

    /**
     * Called within the method of a delivery. For Holdfast's own modules.
     *
     * @return whether the transaction of this fence is known to have written nothing since; null if it has none that a wait would commit
     */
    default @Nullable BooleanSupplier watchWrites(BranchCall call) throws Exception {
        return null;
    }
}
