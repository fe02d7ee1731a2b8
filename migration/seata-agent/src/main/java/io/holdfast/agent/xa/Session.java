package io.holdfast.agent.xa;

import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/**
 * Maps the local transactions of one XA connection to branches. The client runs an auto-commit statement as a local transaction too. Call
 * it through {@link #run}, because phase 2 arrives on another thread. A statement runs without that lock, so a rollback can interrupt it.
 */
final class Session {

    @FunctionalInterface
    interface Operation {

        void apply(Session session) throws SQLException;
    }

    /** Where the open local transaction runs. */
    private enum Scope {
        NONE,
        /** It has started the branch. */
        BRANCH,
        /** It follows committed work in the branch, which its rollback must keep. */
        SAVEPOINT,
        /** It takes no part in a global transaction. */
        DATABASE
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final Source source;
    private final Lease lease;
    private final XAResource resource;

    /** Null once the connection has outlived its global transaction, and follows that of its thread instead. */
    private @Nullable String xid;
    private @Nullable Branch branch;
    private Scope scope = Scope.NONE;
    private boolean isAutoCommit = true;
    private boolean isClosed;

    Session(String xid, Source source, Lease lease, XAResource resource) {
        this.xid = xid;
        this.source = source;
        this.lease = lease;
        this.resource = resource;
    }

    void run(Operation operation) throws SQLException {
        lock.lock();
        try {
            operation.apply(this);
        } finally {
            try {
                vacate();
            } finally {
                lock.unlock();
            }
        }
    }

    boolean isAutoCommit() {
        return isAutoCommit;
    }

    void setAutoCommit(boolean value) throws SQLException {
        if (value == isAutoCommit) {
            return;
        }
        if (value) {
            commit();
        } else {
            requireUsable();
            join();
        }
        isAutoCommit = value;
    }

    /** JDBC begins the next transaction with the first statement after a commit or rollback. */
    void beforeStatement() throws SQLException {
        requireUsable();
        if (!isAutoCommit && scope == Scope.NONE && !join()) {
            lease.pooled.setAutoCommit(false);
            scope = Scope.DATABASE;
        }
    }

    void commit() throws SQLException {
        Scope ended = endScope();
        if (ended == Scope.NONE) {
            return;
        }
        if (ended == Scope.DATABASE) {
            // This commits.
            lease.pooled.setAutoCommit(true);
            return;
        }
        if (lease.isAborted()) {
            discard(ended);
            lease.requireIntact();
        }
        if (!source.preparesOnClose) {
            Objects.requireNonNull(branch).prepare(BranchStatus.ROLLED_BACK_LOCALLY);
        }
    }

    void rollback() throws SQLException {
        discard(endScope());
    }

    void close() throws SQLException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        // As a pool does. The client would prepare the unfinished work, or leave it to the next borrower.
        rollback();
        prepareCommittedWork();
        detachPreparedBranch();
    }

    /** The connection may stay open until after the global commit, as with JPA's open-in-view. */
    void beforeGlobalCommit() throws SQLException {
        if (scope == Scope.NONE) {
            xid = null;
            prepareCommittedWork();
        }
    }

    /** Returns null if the branch does not occupy this connection. */
    @Nullable
    BranchStatus complete(long branchId, Decision decision) {
        if (branch == null || branch.registration.branchId != branchId) {
            return null;
        }
        return branch.complete(decision) ? decision.done : decision.retry;
    }

    private void requireUsable() throws SQLException {
        if (isClosed) {
            throw new SQLException("the XA connection is closed", "08003");
        }
        lease.requireIntact();
    }

    /** Begins a local transaction within a branch, and returns false if it needs none. */
    private boolean join() throws SQLException {
        detachPreparedBranch();
        if (branch != null) {
            if (!branch.isRunning()) {
                throw new SQLException(branch.registration + " is prepared, and occupies this connection until phase 2."
                        + " Use a new connection for each local transaction");
            }
            branch.setSavepoint();
            scope = Scope.SAVEPOINT;
            return true;
        }
        String global = xid == null ? source.client.xid() : xid;
        // Older clients give a read-only connection a branch, and some drivers let it write.
        if (global == null || (source.preparesOnClose && lease.pooled.isReadOnly())) {
            return false;
        }
        // A rollback can overtake the response to the registration.
        BusySessions.add(this, global);
        branch = new Branch(Registration.request(source, global), source, lease, resource);
        BusySessions.identify(this, branch.registration);
        branch.start();
        scope = Scope.BRANCH;
        return true;
    }

    private Scope endScope() {
        Scope ended = scope;
        scope = Scope.NONE;
        return ended;
    }

    private void discard(Scope ended) throws SQLException {
        if (ended == Scope.DATABASE) {
            lease.pooled.rollback();
            lease.pooled.setAutoCommit(true);
        } else if (ended == Scope.BRANCH && branch != null) {
            branch.rollBack(BranchStatus.ROLLED_BACK_LOCALLY);
        } else if (ended == Scope.SAVEPOINT && branch != null) {
            branch.rollBackToSavepoint();
        }
    }

    /** The application has been told that this work is committed, and Spring discards the exception of a {@code close()}. */
    private void prepareCommittedWork() throws SQLException {
        if (branch != null && branch.isRunning()) {
            branch.prepare(BranchStatus.LOST);
        }
    }

    private void detachPreparedBranch() {
        if (branch != null) {
            branch.detachIfPossible();
            vacate();
        }
    }

    /** Forgets a branch that has left the connection, which a closed session then returns to its pool. */
    private void vacate() {
        if (branch != null && branch.occupiesConnection()) {
            return;
        }
        BusySessions.remove(this);
        branch = null;
        if (isClosed) {
            lease.release();
        }
    }
}
