package io.holdfast.cli.reconcile;

import io.holdfast.admin.health.CheckResult;
import io.holdfast.admin.health.ShellCommand;
import io.holdfast.cli.client.ClientException;
import io.holdfast.fence.internal.xa.XaDatabase;
import io.holdfast.fence.internal.xa.Xid;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds prepared branches that no call will complete. Like {@link ReservationCheck}, it reads the database again after the coordinator. */
record XaCheck(ParticipantDatabase database, TransactionLookup coordinator, Duration grace,
        CheckResult.Builder result) {

    /** MariaDB reports no age. This much time separates an orphan from a branch that another coordinator is completing. */
    private static final Duration OBSERVATION = Duration.ofSeconds(5);

    private record Suspect(PreparedBranch branch, @Nullable StoredTransaction transaction) {}

    void run() throws SQLException, ClientException, InterruptedException {
        Instant finishedBy = coordinator.now().minus(grace);
        List<PreparedBranch> prepared = PreparedBranch.listIn(database);
        Map<String, String> gids = PreparedBranch.gidsByDigest(prepared, coordinator);
        List<Suspect> suspects = new ArrayList<>();
        for (PreparedBranch branch : prepared) {
            StoredTransaction transaction = coordinator.find(branch.gid(gids));
            if (transaction == null || transaction.isFinishedBy(finishedBy)) {
                suspects.add(new Suspect(branch, transaction));
            }
        }
        if (suspects.stream().anyMatch(suspect -> suspect.transaction() == null)) {
            Thread.sleep(Math.min(OBSERVATION.toMillis(), grace.toMillis()));
        }
        Set<Xid> remaining = XaDatabase.listPrepared(database.connection());
        for (Suspect suspect : suspects) {
            if (remaining.contains(suspect.branch().xid())) {
                report(suspect);
            }
        }
    }

    private void report(Suspect suspect) throws SQLException, ClientException, InterruptedException {
        PreparedBranch branch = suspect.branch();
        StoredTransaction transaction = suspect.transaction();
        String doubt = transaction == null ? null : branch.doubt(transaction, coordinator).orElse(null);
        String problem = "The branch is prepared at " + database.url() + " and holds its locks, but the transaction ";
        if (transaction == null && !coordinator.seesAllTenants()) {
            result.incomplete(database.url() + ": this token cannot see the transactions of some prepared branches."
                    + " Use a viewer token without a tenant.");
        } else if (transaction == null) {
            result.find(branch.name(),
                    problem + (branch.xid().hasGidDigest() ? "has finished or " : "")
                            + "is unknown to this coordinator.",
                    "If another coordinator or other software uses this database server, look it up there. Otherwise determine the outcome from the other"
                            + " participants before you commit or roll back: they may have committed.");
        } else if (doubt != null) {
            result.find(branch.name(), problem + transaction.describe() + ".",
                    doubt + " Compare the business data of all participants before you commit or roll back.");
        } else {
            result.find(branch.name(), problem + transaction.describe() + ".",
                    "Apply the decision, unless its effect was already corrected manually. If the database requires a password, set "
                            + FenceOptions.PASSWORD_VARIABLE + "."
                            + (branch.hasAge() ? "" : " " + StoredTransaction.UNPROVEN_OWNER),
                    ShellCommand.holdfast("tx", "complete-xa", "--fence=" + database.url().withoutSecrets(),
                            "--fence-table=" + database.fence().table(), "--xid=" + branch.name()));
        }
    }
}
