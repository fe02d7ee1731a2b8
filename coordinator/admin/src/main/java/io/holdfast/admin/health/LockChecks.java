package io.holdfast.admin.health;

import io.holdfast.api.State;
import io.holdfast.api.internal.Durations;
import io.holdfast.core.Branch;
import io.holdfast.core.LockSummary;
import io.holdfast.core.Transaction;
import io.holdfast.core.lock.Row;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.stream.Collectors;

/** Checks the transactions that hold row locks. Findings name tables, but no keys, which are business data. */
final class LockChecks {

    private LockChecks() {
    }

    /** @param threshold the age at which a holder is a finding even if it is not blocked */
    static void holders(LockSummary summary, Instant now, Duration threshold, CheckResult.Builder result) {
        if (summary.transactions().size() < summary.total()) {
            result.incomplete("Only the oldest " + summary.transactions().size() + " of " + summary.total()
                    + " transactions with row locks were checked.");
        }
        summary.transactions().stream()
                .filter(holder -> holder.branches().stream().anyMatch(branch -> !branch.locks().rows().isEmpty()))
                .filter(holder -> holder.isBlocked() || ageMillis(holder, now) >= threshold.toMillis())
                .sorted(Comparator.comparing(holder -> !holder.isBlocked()))
                .forEach(holder -> result.find(holder.gid(), message(holder, now), advice(holder),
                        ShellCommand.holdfast("tx", "show", holder.gid())));
    }

    private static long ageMillis(Transaction holder, Instant now) {
        return now.toEpochMilli() - holder.terms().createdWallMillis();
    }

    private static String message(Transaction holder, Instant now) {
        String tables = Names.list(holder.branches().stream().map(Branch::locks)
                .flatMap(locks -> locks.rows().stream()).map(Row::table).collect(Collectors.toSet()));
        return (holder.isBlocked()
                ? "A write outside the transaction blocks its rollback"
                : "The transaction began " + Durations.describe(ageMillis(holder, now)) + " ago")
                + ", and it holds row locks in " + tables + ".";
    }

    private static String advice(Transaction holder) {
        if (holder.isBlocked()) {
            return "Repair the rows by the images in undo_log, delete the undo log and retry."
                    + " With a binary primary key, a client also reports unchanged rows.";
        }
        if (holder.isPaused()) {
            return "It is paused. Resume it when the reason no longer applies.";
        }
        if (holder.isPrepared()) {
            return "The locks last until its state machine ends. Check that its application is connected.";
        }
        return holder.state() == State.TRYING
                ? "Its caller has not decided. Unless the caller keeps it open on purpose, cancel it."
                : "Its rollback is pending. Check that a Seata client with the database is connected, and see the last error.";
    }
}
