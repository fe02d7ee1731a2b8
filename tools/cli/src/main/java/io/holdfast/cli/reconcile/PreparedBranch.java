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
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** A prepared database transaction, named by Holdfast ({@code GID BRANCH@FENCE}), by a dtm client ({@code GID-BRANCH}) or by other software. */
record PreparedBranch(ParticipantDatabase database, Xid xid) {

    private static final Pattern NATIVE_NAME = Pattern.compile("[\\w.:@/~-]+ [\\w.:@/~-]+@([a-z0-9]{16})?");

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
        String name = xid.branch().isEmpty() ? xid.gid() : xid.gid() + " " + xid.branch();
        // MariaDB's names are listed byte by byte.
        return database.dialect() == Dialect.MARIADB
                ? new String(name.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8)
                : name;
    }

    private boolean isNative() {
        return NATIVE_NAME.matcher(name()).matches();
    }

    /** The gid that the name suggests. */
    String gid(Map<String, String> gidsByDigest) {
        if (isNative()) {
            return gidsByDigest.getOrDefault(xid.gid(), xid.gid());
        }
        int separator = name().lastIndexOf('-');
        return separator > 0 ? name().substring(0, separator) : name();
    }

    /** Behind a routing data source, that of the default database. */
    private String fenceId() {
        return xid.branch().substring(xid.branch().lastIndexOf('@') + 1);
    }

    /** Why the branch needs a manual review; empty only if the transaction's decision provably applies to it. */
    Optional<String> doubt(StoredTransaction transaction) {
        if (!isNative()) {
            return Optional.of(
                    "A dtm name identifies neither the database nor the coordinator, so the branch may belong to another"
                            + " transaction. After a restore, the decision may also differ from the original one.");
        }
        return transaction.doubt(call(transaction).orElse(null), database.fenceId());
    }

    private Optional<StoredTransaction.PhaseTwo> call(StoredTransaction transaction) {
        return transaction
                .phaseTwo(id -> xid.equals(Xid.of(new BranchCall(transaction.gid(), id, Operation.TRY), fenceId())))
                .filter(call -> {
                    BranchAddress address = BranchAddress.tryParse(call.url());
                    return address == null || address.fence().equals(fenceId());
                });
    }

    /** Commits or rolls back, and verifies the result. A rollback also leaves the fence row that rejects a late Try. */
    Decision complete(StoredTransaction transaction) throws SQLException, ClientException {
        Optional<String> doubt = doubt(transaction);
        if (doubt.isPresent()) {
            throw new ClientException("nothing was changed: " + name() + " needs a manual review. " + doubt.get());
        }
        StoredTransaction.PhaseTwo call = call(transaction).orElseThrow();
        Connection connection = database.connection();
        Operation operation = call.decision() == Decision.CONFIRM ? Operation.CONFIRM : Operation.CANCEL;
        FenceResult result = new XaDecision(XaDatabase.of(connection), xid, database.fence(),
                new BranchCall(transaction.gid(), call.branchId(), operation)).applyOn(connection);
        if (!result.isSuccess()) {
            throw new SQLException("the fence row contradicts the decision: " + result);
        }
        if (XaDatabase.listPrepared(connection).contains(xid)) {
            throw new SQLException("the branch is still prepared");
        }
        return call.decision();
    }
}
