package io.holdfast.cli.reconcile;

import io.holdfast.api.Decision;
import io.holdfast.api.Operation;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.cli.client.ClientException;
import io.holdfast.fence.BranchCall;
import io.holdfast.fence.Dialect;
import io.holdfast.fence.FenceResult;
import io.holdfast.fence.internal.xa.XaDatabase;
import io.holdfast.fence.internal.xa.XaDecision;
import io.holdfast.fence.internal.xa.Xid;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** A prepared database transaction, named by Holdfast ({@code GID BRANCH@FENCE}), by a dtm client ({@code GID-BRANCH}) or by other software. */
record PreparedBranch(ParticipantDatabase database, Xid xid) {

    private static final Pattern NATIVE_NAME = Pattern.compile("[\\w.:@/~-]+ [\\w.:@/~-]+@([a-z0-9]{16})?");
    private static final Pattern DTM_NAME = Pattern.compile("[\\w.:@/-]+-(\\d\\d)+");

    static List<PreparedBranch> listIn(ParticipantDatabase database) throws SQLException {
        return XaDatabase.listPrepared(database.connection()).stream().map(xid -> new PreparedBranch(database, xid))
                .sorted(Comparator.comparing(PreparedBranch::name)).toList();
    }

    /** Maps the digests that replace long or unusual gids back to those gids. Empty if no branch needs it. */
    static Map<String, String> gidsByDigest(List<PreparedBranch> branches, TransactionLookup coordinator)
            throws ClientException, InterruptedException {
        Map<String, String> gids = new HashMap<>();
        if (branches.stream().anyMatch(branch -> branch.isNative() && branch.xid.hasGidDigest())) {
            coordinator.unresolvedGids().forEach(gid -> gids.put(Xid.gidPart(gid), gid));
        }
        return gids;
    }

    String name() {
        return xid.branch().isEmpty() ? xid.gid() : xid.gid() + " " + xid.branch();
    }

    boolean isRecognized() {
        return isNative() || DTM_NAME.matcher(name()).matches();
    }

    private boolean isNative() {
        return NATIVE_NAME.matcher(name()).matches();
    }

    /** Requires a recognized name. */
    String gid(Map<String, String> gidsByDigest) {
        return isNative()
                ? gidsByDigest.getOrDefault(xid.gid(), xid.gid())
                : name().substring(0, name().lastIndexOf('-'));
    }

    /** Behind a routing data source, that of the default database. */
    private String fenceId() {
        return xid.branch().substring(xid.branch().lastIndexOf('@') + 1);
    }

    /** MariaDB also lists the branches of its other databases, which may use another coordinator. */
    boolean mayBeForeign() {
        return database.dialect() == Dialect.MARIADB && isNative() && !fenceId().equals(database.fenceId());
    }

    /** The call that a finished transaction has left undone; empty unless it is certain that the call applies to this branch. */
    Optional<StoredTransaction.PhaseTwo> missingCall(StoredTransaction transaction) {
        if (!transaction.isFinishedBy(Instant.MAX) || !transaction.isTcc()) {
            return Optional.empty();
        }
        if (isNative()) {
            return transaction
                    .phaseTwo(id -> xid.equals(Xid.of(new BranchCall(transaction.gid(), id, Operation.TRY), fenceId())))
                    .filter(this::ranHere);
        }
        // Without a fence, a duplicate request can prepare a branch again after it was committed.
        return transaction.phaseTwo(id -> transaction.isXa() && name().equals(transaction.gid() + "-" + id))
                .filter(call -> call.decision() == Decision.CANCEL || !call.isAcknowledged());
    }

    private boolean ranHere(StoredTransaction.PhaseTwo call) {
        BranchAddress address = BranchAddress.tryParse(call.url());
        String expected = address == null || address.route().isEmpty() ? database.fenceId() : address.fence();
        return call.mayUse(database.fenceId()) && fenceId().equals(expected);
    }

    /** Commits or rolls back, and verifies the result. A native rollback also leaves the fence row that rejects a late Try. */
    void complete(String gid, StoredTransaction.PhaseTwo call) throws SQLException {
        Connection connection = database.connection();
        boolean commits = call.decision() == Decision.CONFIRM;
        if (isNative()) {
            FenceResult result = new XaDecision(XaDatabase.of(connection), xid, database.fence(),
                    new BranchCall(gid, call.branchId(), commits ? Operation.CONFIRM : Operation.CANCEL))
                    .applyOn(connection);
            if (!result.isSuccess()) {
                throw new SQLException("the fence row contradicts the decision: " + result);
            }
        } else {
            String verb = commits ? "commit " : "rollback ";
            XaDatabase.execute(connection,
                    (database.dialect() == Dialect.POSTGRESQL ? verb + "prepared " : "xa " + verb)
                            + database.literal(name()));
        }
        if (XaDatabase.listPrepared(connection).contains(xid)) {
            throw new SQLException("the branch is still prepared");
        }
    }
}
