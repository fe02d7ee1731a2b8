package io.holdfast.agent.xa;

import io.holdfast.agent.connection.XaListeners;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.util.concurrent.locks.ReentrantLock;
import javax.transaction.xa.XAException;
import org.jspecify.annotations.Nullable;

/**
 * The transaction state of one XA connection. Every statement runs in an active branch. A commit prepares that branch; auto-commit statements
 * share one until the connection closes. Any other end vetoes the global transaction.
 *
 * <p>Callers hold {@link #lock}, except for the methods that are marked as thread-safe.
 */
final class Session {

    private static final String ROLLED_BACK = "the global transaction was rolled back while its XA branch was running";

    final ReentrantLock lock = new ReentrantLock();
    final String xid;
    final Lease lease;

    /** The branch that occupies the connection. */
    private volatile @Nullable Branch branch;
    private volatile @Nullable String failure;
    private boolean isAutoCommit = true;
    /** Whether the running branch has statements that the application considers committed. */
    private boolean hasAutoCommitWork;
    /** Whether a statement that resets the session, such as its schema or a named lock, may have been refused or undone. */
    private volatile boolean mayHaveLostReset;
    private boolean isClosed;

    Session(String xid, Lease lease) {
        this.xid = xid;
        this.lease = lease;
    }

    boolean isAutoCommit() {
        return isAutoCommit;
    }

    void setAutoCommit(boolean value) throws SQLException {
        if (value != isAutoCommit) {
            if (!value) {
                enlist();
            } else if (running() != null) {
                commit();
            }
            isAutoCommit = value;
        }
    }

    void checkIsolation(int level) throws SQLException {
        if (running() != null && level != lease.physical.getTransactionIsolation()) {
            throw fail(
                    "the isolation level of a running XA branch cannot change. Set it before the transaction begins");
        }
    }

    void checkSql(String sql) throws SQLException {
        requireUsable();
        String objection = lease.rules.objectionTo(sql);
        if (objection != null) {
            throw fail(objection);
        }

    }

    void execute(Runnable statement) throws SQLException {
        enlist();
        if (hasAutoCommitWork && !lease.rules.canShareBranch()) {
            throw fail(
                    "a statement would share the XA branch of an auto-commit statement, with its time and local settings. Use one local transaction, or set "
                            + Waiver.SHARED_XA_BRANCHES.property());
        }
        hasAutoCommitWork |= isAutoCommit;
        try {
            statement.run();
        } catch (Throwable e) {
            if (isAutoCommit) {
                e.addSuppressed(fail("an auto-commit statement has failed, which rolls back its XA branch"));
            } else if (e instanceof SQLException && !isRejectedRow((SQLException) e)) {
                e.addSuppressed(fail(
                        "a failed statement has left a part of an XA branch undone. Repeat the whole transaction"));
            }
            throw e;
        }
    }

    /** An application can expect a duplicate. MariaDB, and pgjdbc with {@code autosave}, would also prepare the branch after any other error. */
    private static boolean isRejectedRow(SQLException failure) {
        return !(failure instanceof BatchUpdateException) && String.valueOf(failure.getSQLState()).startsWith("23");
    }

    void commit() throws SQLException {
        if (isAutoCommit) {
            return;
        }
        requireNoFailure();
        String objection = XaListeners.objectionToPrepare().orElse(null);
        if (objection != null) {
            throw fail(objection);
        }
        prepare();
    }

    void rollback() throws SQLException {
        if (running() != null) {
            requireReversible();
            discard("the local transaction of an XA branch was rolled back");
        }
    }

    void close() throws SQLException {
        if (isClosed) {
            return;
        }
        try {
            prepareCommittedWork("an XA connection was closed within a local transaction. Call commit() first");
        } finally {
            isClosed = true;
            if (branch == null) {
                release();
            }
        }
    }

    /** Thread-safe. */
    @Nullable
    Branch branch() {
        return branch;
    }

    /** Thread-safe. */
    void beforeGlobalCommit() throws SQLException {
        String reason = "the global commit began while an XA branch was running. End its local transaction first";
        if (lock.tryLock()) {
            try {
                prepareCommittedWork(reason);
            } finally {
                lock.unlock();
            }
        } else if (running() != null) {
            throw veto(reason);
        }
    }

    /** Thread-safe. */
    void beforeGlobalRollback() {
        if (lock.tryLock()) {
            try {
                if (running() != null) {
                    // Another thread may still use the connection, and nothing that it writes may commit.
                    lease.abort();
                    discard(ROLLED_BACK);
                }
            } finally {
                lock.unlock();
            }
        }
    }

    /** Runs phase 2, or returns false if the server has to repeat it. Only its own thread ends a running branch. Thread-safe. */
    boolean complete(Branch decided, boolean isCommit) {
        if (!decided.isPrepared()) {
            if (!isCommit) {
                failure = ROLLED_BACK;
            }
            return false;
        }
        lock.lock();
        try {
            if (!decided.equals(branch)) {
                return false;
            }
            boolean isComplete = decided.complete(isCommit);
            vacate();
            return isComplete;
        } finally {
            lock.unlock();
        }
    }

    /** Also fails the next statement or commit. Thread-safe. */
    SQLException veto(String reason) {
        mayHaveLostReset = true;
        failure = reason;
        if (!xid.equals(Seata.xid())) {
            Veto.cast(xid, reason);
        }
        return new SQLException(Veto.refuse(reason));
    }

    private void enlist() throws SQLException {
        requireUsable();
        if (branch != null) {
            return;
        }
        if (!BusySessions.add(this)) {
            throw fail("two XA connections share one physical connection. Use a connection pool");
        }
        prepareSession();
        try {
            Branch registered = new Branch(xid, lease);
            branch = registered;
            registered.start();
        } catch (Exception e) {
            throw fail(
                    "an XA branch could not be registered or started; see the cause, which can be an outage or an earlier veto. Under the xid of a state machine, use NOT_SUPPORTED."
                            + " The guard xa-visibility allows one local transaction per database,"
                            + " and no TCC or Saga action. Without the risk unlisted-aliases, all databases of one kind count as one",
                    e);
        }
    }

    private void prepareSession() throws SQLException {
        String objection;
        try {
            objection = lease.rules.prepareSession();
        } catch (SQLException e) {
            throw fail("the session of an XA branch could not be configured; see the cause", e);
        }
        if (objection != null) {
            throw fail(objection);
        }
    }

    private void requireUsable() throws SQLException {
        if (isClosed) {
            throw new SQLException(Veto.refuse("an XA connection was used after close()"));
        }
        requireNoFailure();
        if (!xid.equals(Seata.xid())) {
            throw fail("an XA connection was used outside the global transaction that opened it."
                    + " Use a new connection, and set spring.jpa.open-in-view=false");
        }
        if (branch != null && running() == null) {
            throw fail("an XA connection was used after its commit. Use a new connection for each local transaction");
        }
    }

    private void requireNoFailure() throws SQLException {
        String reason = failure;
        if (reason != null) {
            throw fail(reason);
        }
    }

    private void requireReversible() throws SQLException {
        if (lease.rules.hasIrreversibleWrites()) {
            throw fail(
                    "an XA branch has created a temporary table, or used a table without transactions, whose writes remain."
                            + " Repair them, and use only permanent InnoDB tables");
        }
    }

    private void prepareCommittedWork(String reasonIfUncommitted) throws SQLException {
        if (running() != null && !isAutoCommit) {
            throw fail(reasonIfUncommitted);
        }
        prepare();
    }

    private void prepare() throws SQLException {
        Branch running = running();
        if (running == null) {
            return;
        }
        requireNoFailure();
        requireReversible();
        try {
            if (!running.prepare()) {
                vacate();
            }
        } catch (SQLException | XAException | RuntimeException e) {
            throw fail(
                    "an XA branch could not be prepared. See the cause of this exception, such as a caught SQL error, a deferred constraint, or a low max_prepared_transactions",
                    e);
        }
    }

    private SQLException fail(String reason, Exception cause) {
        SQLException refusal = fail(reason);
        refusal.initCause(cause);
        return refusal;
    }

    private SQLException fail(String reason) {
        SQLException refusal = veto(reason);
        endRunningBranch();
        return refusal;
    }

    private void discard(String reason) {
        if (hasAutoCommitWork) {
            mayHaveLostReset = true;
        }
        failure = reason;
        Veto.cast(xid, reason);
        endRunningBranch();
    }

    private void endRunningBranch() {
        Branch running = running();
        if (running != null) {
            running.discard();
            vacate();
        } else if (branch == null) {
            BusySessions.remove(this);
        }
    }

    private void vacate() {
        hasAutoCommitWork = false;
        branch = null;
        BusySessions.remove(this);
        if (isClosed) {
            release();
        }
    }

    private void release() {
        if (mayHaveLostReset) {
            lease.abort();
        }
        lease.release();
    }

    private @Nullable Branch running() {
        Branch current = branch;
        return current == null || current.isPrepared() ? null : current;
    }
}
