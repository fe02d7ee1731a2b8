package io.holdfast.agent.xa;

import io.holdfast.agent.client.Client;
import io.holdfast.agent.client.Member;
import java.sql.SQLException;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.transaction.xa.Xid;

/** A branch as the server knows it. Immutable. */
final class Registration {

    private static final Logger LOG = Logger.getLogger(Registration.class.getName());
    private static final Member INSTANCE = Member.method("get");
    private static final Member REGISTER = Member.method("branchRegister", 6);
    private static final Member REPORT = Member.method("branchReport", 5);
    private static final Member XA = Member.field("XA");
    private static final Member BUILD = Member.method("build", String.class, long.class);

    final String xid;
    final long branchId;

    private final Client client;

    private Registration(Client client, String xid, long branchId) {
        this.client = client;
        this.xid = xid;
        this.branchId = branchId;
    }

    static Registration request(Source source, String xid) throws SQLException {
        Client client = source.client;
        try {
            return new Registration(client, xid,
                    (Long) REGISTER.get(manager(client), type(client), source.id, null, xid, null, null));
        } catch (Exception e) {
            throw new SQLException("cannot register an XA branch of " + xid + ": " + e.getMessage(), e);
        }
    }

    /** The name under which the client looks for the branch in phase 2. */
    Xid databaseName() {
        return (Xid) BUILD.get(client.type("rm.datasource.xa.XAXidBuilder"), xid, branchId);
    }

    void report(BranchStatus status) {
        Object constant = status.in(client);
        try {
            if (constant != null) {
                REPORT.call(manager(client), type(client), xid, branchId, constant, null);
            }
        } catch (Exception e) {
            LOG.log(Level.WARNING, "Cannot report " + constant + " for " + this, e);
        }
    }

    @Override
    public String toString() {
        return "the XA branch " + branchId + " of " + xid;
    }

    private static Object manager(Client client) {
        return INSTANCE.get(client.type("rm.DefaultResourceManager"));
    }

    private static Object type(Client client) {
        return XA.get(client.type("core.model.BranchType"));
    }
}
