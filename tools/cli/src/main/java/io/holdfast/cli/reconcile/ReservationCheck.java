package io.holdfast.cli.reconcile;

import io.holdfast.admin.health.CheckResult;
import io.holdfast.api.Decision;
import io.holdfast.cli.client.ClientException;
import io.holdfast.fence.internal.sdk.MessageMarkers;
import io.holdfast.fence.internal.state.BranchState;
import io.holdfast.fence.internal.table.FenceIds;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the open rows of one table that no call will complete. A transaction finishes only after its participants have committed, so a row
 * is reported only if it is still open after the coordinator has responded.
 *
 * @param grace how long a row or transaction is left alone after a change
 * @param uniqueGids the gids that, according to the operator, no other coordinator has used
 */
record ReservationCheck(ReservationTable table, TransactionLookup coordinator, Duration grace,
        Set<String> uniqueGids, CheckResult.Builder result) {

    private record Suspect(OpenRow row, Instant changedAt, @Nullable StoredTransaction transaction) {}

    void run() throws SQLException, ClientException, InterruptedException {
        List<Suspect> suspects = suspects();
        if (suspects.isEmpty()) {
            return;
        }
        Set<OpenRow> stillOpen = table.openRows().stream().map(OpenRow::withoutAge).collect(Collectors.toSet());
        String fenceId = FenceIds.find(table.layout(), table.database().connection());
        for (Suspect suspect : suspects) {
            if (!stillOpen.contains(suspect.row().withoutAge())) {
                continue;
            }
            if (suspect.transaction() == null) {
                reportUnknown(suspect);
            } else {
                reportFinished(suspect, suspect.transaction(), fenceId);
            }
        }
    }

    private List<Suspect> suspects() throws SQLException, ClientException, InterruptedException {
        Instant now = coordinator.now();
        List<OpenRow> rows = table.openRows();
        if (rows.size() == ReservationTable.MAX_ROWS) {
            result.incomplete(table.location() + ": only the oldest " + rows.size() + " open rows were checked.");
        }
        List<Suspect> suspects = new ArrayList<>();
        for (OpenRow row : rows) {
            // A barrier's timestamp is in the unknown time zone of its writer, so it never excuses a row.
            if (table instanceof ReservationTable.Barrier || row.age().abs().compareTo(grace) >= 0) {
                StoredTransaction transaction = coordinator.find(row.gid());
                if (transaction == null || transaction.isFinishedBy(now.minus(grace))) {
                    suspects.add(new Suspect(row, now.minus(row.age()), transaction));
                }
            }
        }
        return suspects;
    }

    private void reportUnknown(Suspect suspect) {
        if (!coordinator.seesAllTenants()) {
            result.incomplete(table.location()
                    + ": this token cannot see the transactions of some open rows. Use a viewer token without a tenant.");
        } else {
            report(suspect.row(), "is unknown to this coordinator",
                    "If another coordinator uses this database, look it up there. Otherwise it has expired or was lost in a restore, and"
                            + " may have been confirmed: determine the outcome from the other participants before you change anything.");
        }
    }

    private void reportFinished(Suspect suspect, StoredTransaction transaction, @Nullable String fenceId) {
        OpenRow row = suspect.row();
        StoredTransaction.PhaseTwo call = transaction.phaseTwo(row.branchId()::equals).orElse(null);
        if (call != null && call.url().isEmpty() && call.decision() == Decision.CONFIRM
                && row.state() == BranchState.TRIED) {
            // The branch was registered without a Confirm, so its Try is final.
            return;
        }
        Optional<String> doubt = transaction.doubt(call, fenceId);
        if (row.branchId().equals(MessageMarkers.BRANCH_ID) && !transaction.isTcc()) {
            report(row, transaction.describe(),
                    "The sender of this message has committed. Check whether its receivers have processed it.");
        } else if (call == null || doubt.isPresent() || !transaction.wasOpenAt(suspect.changedAt())
                || !row.barrierId().equals(OpenRow.FIRST_BARRIER)) {
            report(row, transaction.describe(), doubt.orElse("The row may come from another use of the gid.")
                    + " Determine the outcome from the business data of all participants; see docs/operations/reconciliation.md.");
        } else if (row.state() != BranchState.TRIED) {
            report(row, transaction.describe(),
                    "An operation was interrupted, and may be partly applied. Review the business data.");
        } else if (!uniqueGids.contains(row.gid())) {
            // A row carries the clock or the time zone of its writer, so its age proves nothing.
            report(row, transaction.describe(), StoredTransaction.UNPROVEN_OWNER + " Doctor then prints the repair.");
        } else {
            // Not offered as a command: alone, the statement would hide the reservation without completing it.
            report(row, transaction.describe(),
                    "In one database transaction, run the following statement and, only if it changes one row,"
                            + " apply whatever is still missing of the participant's "
                            + (call.decision() == Decision.CONFIRM ? "Confirm" : "Cancel")
                            + ". Check for earlier manual corrections first. SQL: "
                            + table.completionSql(row, call.decision()));
        }
    }

    private void report(OpenRow row, String outcome, String advice) {
        String barrier = row.barrierId().equals(OpenRow.FIRST_BARRIER) ? "" : " (barrier " + row.barrierId() + ")";
        result.find(row.gid(),
                "Branch " + row.branchId() + barrier + " is still " + row.state().column() + " in " + table.location()
                        + ", but the transaction " + outcome + ".",
                advice);
    }
}
