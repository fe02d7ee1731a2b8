package io.holdfast.agent.xa;

import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** A branch as the database knows it. No failure leaves it open on a usable connection. Its {@link Session} serializes the calls. */
final class Branch {

    private enum State {
        RUNNING,
        PREPARED,
        /** Ended, or left to the other connections. */
        GONE
    }

    private static final Logger LOG = Logger.getLogger(Branch.class.getName());
    private static final String SAVEPOINT = "savepoint holdfast_agent";

    final Registration registration;

    private final Source source;
    private final Lease lease;
    private final XAResource resource;
    private final Xid name;
    private final long startNanos = System.nanoTime();
    private State state = State.RUNNING;
    private boolean hasSavepoint;

    Branch(Registration registration, Source source, Lease lease, XAResource resource) {
        this.registration = registration;
        this.source = source;
        this.lease = lease;
        this.resource = resource;
        name = registration.databaseName();
    }

    boolean isRunning() {
        return state == State.RUNNING;
    }

    boolean occupiesConnection() {
        return state != State.GONE;
    }

    void start() throws SQLException {
        try {
            resource.start(name, source.startFlags());
        } catch (XAException | RuntimeException e) {
            abort("could not start");
            registration.report(BranchStatus.ROLLED_BACK_LOCALLY);
            throw failure("start", e);
        }
    }

    void setSavepoint() throws SQLException {
        // Other databases replace a savepoint of the same name.
        lease.execute(hasSavepoint && source.isPostgres() ? "release " + SAVEPOINT + "; " + SAVEPOINT : SAVEPOINT);
        hasSavepoint = true;
    }

    void rollBackToSavepoint() throws SQLException {
        try {
            lease.execute("rollback to " + SAVEPOINT);
        } catch (SQLException e) {
            rollBack(BranchStatus.LOST);
            throw failure("keep the earlier local transactions of", e);
        }
    }

    /** @param statusIfRefused what to report if the branch is certainly not prepared */
    void prepare(BranchStatus statusIfRefused) throws SQLException {
        if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) > source.branchTimeoutMillis) {
            rollBack(statusIfRefused);
            throw new SQLException(registration + " has run for more than " + source.branchTimeoutMillis
                    + " ms. Shorten it, or raise client.rm.branchExecutionTimeoutXA");
        }
        int vote;
        try {
            resource.end(name, XAResource.TMSUCCESS);
            vote = resource.prepare(name);
        } catch (XAException | RuntimeException e) {
            // Without a response, the branch may be prepared, and only a global rollback would find it.
            rollBack(lease.isResponsive() ? statusIfRefused : BranchStatus.LOST);
            throw failure("prepare", e);
        }
        // pgjdbc also gives this vote for a branch that it has prepared.
        if (vote == XAResource.XA_RDONLY && !source.isPostgres()) {
            state = State.GONE;
            registration.report(BranchStatus.READ_ONLY);
        } else {
            state = State.PREPARED;
        }
    }

    /** Frees the connection if any other can complete the branch. Until then, phase 2 does not have to wait for the pool. */
    void detachIfPossible() {
        if (state == State.PREPARED && !source.holdsPreparedBranch) {
            state = State.GONE;
        }
    }

    /** Ends a running branch on behalf of the application. */
    void rollBack(BranchStatus status) {
        try {
            resource.end(name, XAResource.TMFAIL);
        } catch (XAException | RuntimeException e) {
            // A deadlock or a failed prepare has ended it, but it still needs the rollback.
            LOG.log(Level.FINE, "Cannot end " + registration, e);
        }
        finish(Decision.ROLLBACK);
        registration.report(status);
    }

    /** Runs phase 2, and returns false if the server has to repeat it. */
    boolean complete(Decision decision) {
        if (!isRunning()) {
            return finish(decision);
        }
        if (decision == Decision.ROLLBACK) {
            // The application still uses the connection. After an XA rollback, its next statements would commit on their own.
            abort("was still running when the global transaction rolled back, as after its timeout");
            return true;
        }
        return false;
    }

    private boolean finish(Decision decision) {
        try {
            lease.requireIntact();
            if (decision == Decision.COMMIT) {
                resource.commit(name, false);
            } else {
                resource.rollback(name);
            }
            state = State.GONE;
            return true;
        } catch (SQLException | XAException | RuntimeException e) {
            LOG.log(Level.WARNING, "Cannot end " + registration + " on its connection, which is therefore closed", e);
            abort("could not end");
            return false;
        }
    }

    private void abort(String problem) {
        lease.abort(registration + " " + problem);
        state = State.GONE;
    }

    /** Keeps the SQL state, by which an application recognizes a serialization failure or a deferred constraint. */
    private SQLException failure(String action, Exception cause) {
        Throwable origin = cause.getCause() instanceof SQLException ? cause.getCause() : cause;
        return new SQLException("cannot " + action + " " + registration + ": " + origin.getMessage(),
                origin instanceof SQLException ? ((SQLException) origin).getSQLState() : null, cause);
    }
}
