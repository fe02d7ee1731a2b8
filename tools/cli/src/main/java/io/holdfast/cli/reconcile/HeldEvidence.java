package io.holdfast.cli.reconcile;

import io.holdfast.admin.health.CheckResult;
import io.holdfast.admin.health.Names;
import io.holdfast.admin.health.ShellCommand;
import io.holdfast.api.Decision;
import io.holdfast.cli.client.ClientException;
import io.holdfast.fence.internal.state.BranchState;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects the rows of held transactions from all tables, and reports what happened to them after the backup. For one thread. */
final class HeldEvidence {

    private static final String REVIEW = " See \"After a restore\" in docs/operations/backup.md.";

    private record Row(String branchId, BranchState state, String location) {

        @Nullable
        Decision decision() {
            return switch (state) {
                case CONFIRMED -> Decision.CONFIRM;
                case CANCELLING, CANCELLED, NEVER_TRIED, COMPENSATED, NEVER_ACTED -> Decision.CANCEL;
                case TRYING, RUNNING, TRIED, ACTED -> null;
            };
        }

        String describe() {
            return "branch " + branchId + " is " + state.column() + " in " + location;
        }
    }

    private final Map<String, List<Row>> rowsByGid = new LinkedHashMap<>();

    HeldEvidence(List<String> heldGids) {
        heldGids.forEach(gid -> rowsByGid.put(gid, new ArrayList<>()));
    }

    void read(ReservationTable table) throws SQLException {
        String location = table.location();
        for (Map.Entry<String, List<Row>> held : rowsByGid.entrySet()) {
            for (ReservationTable.BranchRow row : table.rowsOf(held.getKey())) {
                held.getValue().add(new Row(row.branchId(), row.state(), location));
            }
        }
    }

    void report(TransactionLookup coordinator, CheckResult.Builder result)
            throws ClientException, InterruptedException {
        List<String> withoutOutcome = new ArrayList<>();
        for (Map.Entry<String, List<Row>> held : rowsByGid.entrySet()) {
            StoredTransaction transaction = coordinator.find(held.getKey());
            if (transaction != null) {
                if (!transaction.isTcc()) {
                    // In a Saga, such a row is the marker of the commit that has started it.
                    held.getValue().removeIf(row -> row.state() == BranchState.CONFIRMED);
                }
                compare(transaction, held.getValue(), result);
                if (transaction.decision().isEmpty()
                        && held.getValue().stream().allMatch(row -> row.decision() == null)) {
                    withoutOutcome.add(held.getKey());
                }
            }
        }
        if (!withoutOutcome.isEmpty()) {
            result.skip(withoutOutcome.size() + " of " + rowsByGid.size()
                    + " held transactions are undecided, and these tables show no outcome: "
                    + Names.list(withoutOutcome)
                    + ". A caller may have been told of one that no participant has applied yet."
                    + " Compare them with the callers' records before you release them.");
        }
    }

    private static void compare(StoredTransaction transaction, List<Row> rows, CheckResult.Builder result) {
        String gid = transaction.gid();
        Set<Decision> seen = EnumSet.noneOf(Decision.class);
        rows.stream().map(Row::decision).filter(decision -> decision != null).forEach(seen::add);
        transaction.decision().ifPresent(seen::add);
        String evidence = ": " + rows.stream().map(Row::describe).distinct().collect(Collectors.joining("; ")) + ".";
        if (seen.size() > 1) {
            result.find(gid, "The held transaction has conflicting outcomes" + evidence,
                    "Correct the participants' data, and settle it instead of releasing it." + REVIEW);
            return;
        }
        if (rows.stream()
                .anyMatch(row -> row.state() == BranchState.TRIED && !transaction.hasBranch(row.branchId()))) {
            result.find(gid, "The held transaction gained a branch after the backup" + evidence,
                    "The coordinator cannot call that branch. Complete it yourself with the outcome of the others."
                            + REVIEW);
        }
        if (transaction.isDecidable() && seen.contains(Decision.CONFIRM)) {
            result.find(gid, "The held transaction was confirmed after the backup" + evidence,
                    "Confirm it before you release it, or its deadline cancels the remaining branches.",
                    ShellCommand.holdfast("tx", "confirm", gid));
        } else if (transaction.isDecidable() && seen.contains(Decision.CANCEL)) {
            result.find(gid, "The held transaction was cancelled after the backup" + evidence,
                    "Cancel it before you release it, or its remaining branches can complete.",
                    ShellCommand.holdfast("tx", "cancel", gid, "--force", "--reason=cancelled after the backup"));
        } else if (transaction.isWorkflow() && transaction.decision().isEmpty() && seen.contains(Decision.CANCEL)) {
            result.find(gid, "The held workflow was rolled back after the backup" + evidence,
                    "Do not release it: its replay would take the undone steps for done, and continue. Undo its remaining steps"
                            + " yourself, and settle it." + REVIEW);
        }
    }
}
