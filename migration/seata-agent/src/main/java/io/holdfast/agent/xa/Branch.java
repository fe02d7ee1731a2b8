package io.holdfast.agent.xa;

import io.holdfast.agent.connection.XaWrites;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.sql.SQLException;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;

/** One registered XA branch. Its session serializes the calls that change it. */
final class Branch {

    private enum State {
        REGISTERED, ACTIVE, IN_DOUBT, PREPARED
    }

    private static final String STATUSES = "core.model.BranchStatus";
    private static final String READ_ONLY = "PhaseOne_RDONLY";

    final long id;
    final XaWrites writes = new XaWrites();

    private final String xid;
    private final Xid name;
    private final Lease lease;
    private volatile State state = State.REGISTERED;

    /** Registers the branch. */
    Branch(String xid, Lease lease) {
        this.xid = xid;
        this.lease = lease;
        id = (Long) Members.get(client(), "branchRegister", type(), lease.resourceId, null, xid, null, null);
        name = (Xid) Members.get(Seata.type("rm.datasource.xa.XAXidBuilder"), "build", xid, id);
    }

    static Object status(String name) {
        return Objects.requireNonNull(Members.field(Seata.type(STATUSES), name));
    }

    boolean isPrepared() {
        return state == State.PREPARED;
    }

    void start() throws XAException, SQLException {
        lease.resource.start(name, lease.startFlags);
        state = State.ACTIVE;
        lease.rules.afterStart();
    }

    /** Returns whether the branch still occupies its connection. */
    boolean prepare() throws SQLException, XAException {
        lease.rules.requireIntact();
        lease.rules.beforePrepare();
        state = State.IN_DOUBT;
        lease.resource.end(name, XAResource.TMSUCCESS);
        boolean isReadOnly = lease.resource.prepare(name) == XAResource.XA_RDONLY;
        state = State.PREPARED;
        writes.markPrepared(xid);
        if (isReadOnly && Members.has(Seata.type(STATUSES), READ_ONLY)) {
            report(READ_ONLY);
        }
        return lease.keepsPreparedBranch && !isReadOnly;
    }

    /** Leaves the connection either without a transaction or aborted. */
    void discard() {
        if (state == State.ACTIVE) {
            try {
                lease.resource.end(name, XAResource.TMFAIL);
                lease.resource.rollback(name);
            } catch (XAException | RuntimeException e) {
                abort(e);
            }
        } else {
            lease.abort();
        }
        // Both statuses fail the branch. Only after the first can the database still prepare it.
        report(state == State.IN_DOUBT ? "PhaseOne_Timeout" : "PhaseOne_Failed");
    }

    /** Runs phase 2. After a failure, it aborts the connection so that another one can see the branch, and returns false. */
    boolean complete(boolean isCommit) {
        try {
            if (isCommit) {
                lease.resource.commit(name, false);
            } else {
                lease.resource.rollback(name);
            }
            return true;
        } catch (XAException | RuntimeException e) {
            abort(e);
            return false;
        }
    }

    private void abort(Exception cause) {
        warn("Cannot end", cause);
        lease.abort();
    }

    private void report(String status) {
        try {
            Members.call(client(), "branchReport", type(), xid, id, status(status), null);
        } catch (Exception e) {
            warn("Cannot report " + status + " for", e);
        }
    }

    private void warn(String problem, Exception cause) {
        Logger.getLogger(Branch.class.getName()).log(Level.WARNING, problem + " the XA branch " + id + " of " + xid,
                cause);
    }

    private static Object client() {
        return Members.get(Seata.type("rm.DefaultResourceManager"), "get");
    }

    private static @Nullable Object type() {
        return Members.field(Seata.type("core.model.BranchType"), "XA");
    }
}
