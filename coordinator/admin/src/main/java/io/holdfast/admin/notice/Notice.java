package io.holdfast.admin.notice;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import java.util.List;

/**
 * One statement to an operator. Clients show its text, or translate it by its type.
 *
 * @param subjects the branch ids, gids or other values to which it refers
 */
@JsonPropertyOrder({"type", "severity", "text", "subjects"})
public record Notice(Type type, List<String> subjects) {

    /** How much attention a notice needs. */
    public enum Severity {
        INFO,
        WARNING,
        /** The command is refused unless it is forced. */
        UNSAFE
    }

    /** The console translates each type in {@code zh-CN-notices.js}. */
    public enum Type {
        // Any command
        FINISHED(Severity.INFO, "The transaction is finished, so the command is rejected"),
        ENDED_CANCELLED(Severity.WARNING, "These transactions ended as cancelled"),
        ENDED_SETTLED(Severity.WARNING, "These transactions were settled by hand"),
        IRREVERSIBLE(Severity.INFO, "This cannot be undone"),
        STAYS_PAUSED(Severity.INFO, "The coordinator makes no calls until an operator resumes the transaction"),
        CHILDREN_CONTINUE(Severity.INFO, "The command does not apply to child transactions"),

        // Retry and resume
        CALLS_NOW(Severity.INFO, "Pending calls are sent without waiting for their backoff"),
        NOTHING_TO_CALL(Severity.INFO, "No call is pending, so nothing is retried"),
        DELAY_APPLIES(Severity.INFO, "A delayed message is not delivered before its due time"),
        RETRY_LIMIT(Severity.WARNING,
                "A failed call counts towards the retry limit, and exceeding the limit cancels the Saga"),
        EARLY_CALLBACK(Severity.WARNING,
                "The caller is queried now, even before its timeout. If it has not committed yet, this "
                        + "can cancel the transaction or discard the message"),
        RUNS_AGAIN(Severity.WARNING, "The client is told to run the workflow again, even if it is still running"),
        CALLS_CONTINUE(Severity.INFO, "The coordinator continues its calls"),
        RESUMES_CANCELLATION(Severity.WARNING,
                "The transaction has been cancelled, so resuming calls its compensations or Cancels "
                        + "instead of completing it"),
        RELEASES_HOLD(Severity.WARNING,
                "This ends the hold after a restore and restarts the deadline. First compare the transaction with its "
                        + "participants' data by running holdfast doctor --fence"),
        NOT_PAUSED(Severity.INFO, "The transaction is not paused, so nothing changes"),

        // Pause
        CALLS_IN_PROGRESS(Severity.INFO,
                "Calls in progress can still take effect, including the remaining steps of a running Java"
                        + " workflow"),
        CALLER_CONTINUES(Severity.INFO, "The caller is not stopped. It can still do its own work and decide"),
        WORKFLOW_CONTINUES(Severity.WARNING,
                "Pausing does not stop a dtm workflow. Its client can still call participants and finish "
                        + "it"),
        DEADLINE_APPLIES(Severity.WARNING, "The deadline still applies, and cancels the transaction when it expires"),
        PARENT_CONTINUES(Severity.WARNING,
                "The work that started this transaction is not paused. If it waits for the result, its "
                        + "own deadline or retry limit can cancel it"),
        REPLACES_PAUSE(Severity.WARNING, "This replaces the reason of the current pause"),
        KEEPS_PAUSE(Severity.INFO, "These transactions are already paused, and keep their reason"),

        // A cancellation by the deadline or the retry limit
        RISKS_NO_COMPENSATION(Severity.WARNING,
                "If the Saga is cancelled, these branches have no compensation, so whatever they have "
                        + "done stays in effect"),
        RISKS_NO_UNDO(Severity.WARNING,
                "If the Saga is cancelled and these branches are Java workflows, their steps without an "
                        + "undo stay in effect"),
        RISKS_OTHER_WORK(Severity.WARNING,
                "If the Saga is cancelled, other work that relies on it, for example as its refund, is "
                        + "not reversed and may never start it again"),

        // Cancel
        NOT_CANCELLABLE(Severity.INFO, "The transaction is decided, prepared or a message, so the command is rejected"),
        CALLS_CANCEL(Severity.INFO,
                "The transaction can no longer be confirmed, and the Cancel or rollback of each branch is"
                        + " called"),
        CALLS_COMPENSATION(Severity.INFO,
                "No further action starts. Each action that may have run has its compensation called, if "
                        + "it has one. An empty compensation reverses nothing"),
        NO_COMPENSATION(Severity.UNSAFE,
                "These branches have no compensation, so whatever they have done stays in effect while "
                        + "the others are reversed"),
        CANCELS_RESTORED(Severity.UNSAFE,
                "This transaction comes from a restored backup, and may have been confirmed or gained branches after it"),
        RESUMES_RESTORED(Severity.UNSAFE,
                "This transaction comes from a restored backup. It may have committed or gained branches after the "
                        + "backup, and resuming rolls back only the branches shown"),
        CHECK_RESTORED(Severity.WARNING,
                "This transaction comes from a restored backup, so its decision and progress may be outdated. "
                        + "Check every branch in its participant's data, including those shown as not started"),
        MAY_LACK_UNDO(Severity.UNSAFE,
                "Steps of a Java workflow that have no undo stay in effect. These branches are workflows,"
                        + " or no connected service can rule that out"),
        FOLLOWS_OTHER_WORK(Severity.UNSAFE,
                "Other work that may have committed relies on this transaction, for example as its "
                        + "refund. That work is not reversed, and may never start it again"),
        SKIPPED_UNSAFE(Severity.WARNING,
                "These transactions are skipped, because the command can leave data inconsistent. "
                        + "Review each one separately"),

        // Settle, and the work that remains afterwards
        CALLS_STOP(Severity.INFO,
                "The coordinator never calls a participant again. Settle only if the transaction cannot "
                        + "finish otherwise"),
        STAYS_CONFIRMED(Severity.INFO, "Its decision, confirm, does not change"),
        STAYS_CANCELLED(Severity.INFO, "Its decision, cancel, does not change"),
        STAYS_UNDECIDED(Severity.INFO, "It remains permanently undecided"),
        PAYLOADS_DELETED(Severity.WARNING,
                "Settling deletes the payloads and results of these branches. First save what the "
                        + "repair needs, for example with tx payload"),
        ALL_OR_NOTHING(Severity.WARNING, "Either complete every branch or reverse every branch that took effect"),
        ASK_OWNER(Severity.WARNING,
                "The caller or sender may have committed. Check its database, and complete the branches "
                        + "only if it has"),
        COMPLETE_FOR_PARENT(Severity.WARNING,
                "Other work may rely on this transaction, for example as its refund. Check that work "
                        + "before you reverse or omit a branch"),
        UNDELIVERED(Severity.WARNING,
                "The remaining actions of the message are never delivered. If the sender committed, apply"
                        + " them yourself"),
        NEVER_RESUMED(Severity.WARNING,
                "The workflow is never resumed. Its client may have run, or may still complete, a step "
                        + "that is not recorded"),
        XA_LOCKS(Severity.WARNING,
                "Prepared XA branches keep their database locks until you resolve them in the database"),
        INCIDENT_NOT_REPAIRED(Severity.WARNING,
                "Settling an incident changes no business data. Check and repair that data yourself"),
        APPLIED(Severity.WARNING, "These branches took effect; do not apply them again"),
        OUTCOME_UNKNOWN(Severity.WARNING,
                "These branches may have taken effect, even if their calls failed. Check at the "
                        + "participant before you apply or reverse them"),
        NOT_STARTED(Severity.WARNING, "These branches have not started"),
        MAY_BE_RESERVED(Severity.WARNING,
                "These branches may hold reservations. Check at the participant whether they succeeded"),
        CHECK_THEN_CONFIRM(Severity.WARNING,
                "A call may have taken effect even if it failed. Check at the participant, and confirm "
                        + "these branches only if they are still unconfirmed"),
        CHECK_THEN_REVERSE(Severity.WARNING,
                "These branches may never have run, or may already be reversed. Check at the participant,"
                        + " and reverse only what is still in effect"),
        MUST_REVERSE(Severity.WARNING,
                "These branches took effect and their compensation has not started, so reverse them "
                        + "yourself"),
        REJECTED(Severity.WARNING,
                "These actions were rejected. Do not reverse them, except for partial work that you find "
                        + "at the participant"),
        REVERSED(Severity.INFO, "The Cancel or compensation of these branches has completed; do not repeat it"),

        // Work that a cancellation leaves in effect
        NOT_REVERSED(Severity.WARNING,
                "These branches have no Cancel or compensation, so whatever they have done stays in "
                        + "effect"),
        CHECK_STEPS(Severity.WARNING,
                "If these branches are Java workflows, their steps without an undo stay in effect"),
        SENDER_COMMITTED(Severity.WARNING,
                "The sender committed and is not rolled back, but the message was cancelled. Its actions may "
                        + "still be in effect, because an empty compensation reverses nothing. Check each at its "
                        + "participant. Then send again only the missing ones, or reverse the others and the "
                        + "sender's change"),
        PARENT_NOT_REVERSED(Severity.WARNING,
                "Cancelling this transaction does not reverse the work that started it. Check that this "
                        + "work handled the cancellation"),

        // Transactions of Seata's clients
        RETRIES_BLOCKED_ROLLBACK(Severity.WARNING,
                "First repair the rows in one database transaction: delete the record in undo_log, and only if that has "
                        + "deleted one, reverse the change from its before image to its after image, and keep the other write. "
                        + "Without a repair, the rollback is blocked again, "
                        + "or skipped if the rows happen to equal their before image. Blocked branches"),
        RETRIES_BLOCKED_COMMIT(Severity.WARNING,
                "A retry does not restore lost writes. It helps only if the database has the prepared "
                        + "transaction again. Blocked branches"),
        STAYS_BLOCKED(Severity.INFO,
                "These branches stay blocked until an operator retries or settles the transaction"),
        KEEPS_LOCKS(Severity.WARNING,
                "Pausing releases no row locks, and suspends the rollback that would release them. Other "
                        + "transactions cannot write the locked rows"),
        RELEASES_LOCKS(Severity.WARNING,
                "Settling releases the row locks without restoring the rows, so other transactions can change "
                        + "them. Repair the rows first, and delete their records in undo_log in the same database "
                        + "transaction, or a rollback in progress can undo a later write"),
        NEVER_RECOVERED(Severity.WARNING,
                "The coordinator never recovers the state machine, which may still be running. Check its states "
                        + "in seata_state_inst, and complete or compensate them yourself"),
        UNDO_LOG_REMAINS(Severity.INFO,
                "These AT branches need no rollback. Only their records in undo_log may remain"),
        CHANGED_ROWS(Severity.WARNING,
                "These AT branches were not rolled back, because a write outside the transaction changed their "
                        + "rows. Unless you have done so, repair the rows by the images in undo_log, and delete "
                        + "those records"),
        NOT_UNDONE(Severity.WARNING,
                "The writes of these AT branches are in effect if undo_log has their images, which are deleted "
                        + "after seven days. Nothing has checked their rows for other writes. To reverse them, newest "
                        + "branch first, restore a before image only where the row equals its after image, and "
                        + "otherwise reverse only its own change. Begin the database transaction of a repair by deleting its record, and continue only if that has deleted one"),
        CANCEL_FIRST(Severity.WARNING,
                "Do not change its data yet: its launcher can still commit it, and its timeout can roll it back, even "
                        + "while it is paused. Cancel it, and settle only if that rollback does not finish"),
        PAUSE_FIRST(Severity.WARNING,
                "Pause it before you change its data, and repeat the dry run. Otherwise a retry can apply your "
                        + "repair again, also through another instance"),
        UPDATE_FENCES(Severity.WARNING,
                "A call can still be running. Begin each repair by changing its fence row in the same database "
                        + "transaction, and continue only if that has changed a row: in tcc_fence_log from status 1 to 2 "
                        + "(confirmed) or 3 (cancelled), or in your own fence table for a Saga step"),
        INSTANCES_CONTINUE(Severity.WARNING,
                "An instance that is only frozen or disconnected can still write, prepare or complete these branches "
                        + "after the settlement. Kill it and end its database sessions before you check the data"),
        WRITES_LOST(Severity.WARNING,
                "The database did not show these prepared XA branches. If it still lists them, retry instead. "
                        + "Otherwise check their writes, and apply those that are missing"),

        // Limits of a search
        ERRORS_NOT_RETAINED(Severity.INFO,
                "A search by error can miss transactions: error details are discarded by a pause, a "
                        + "restart, a leader change or a later response"),
        CAUSE_CHANGES(Severity.INFO,
                "A transaction is in one overview row only, even if it waits for several participants. It moves "
                        + "to another overview row when its error changes, or after a pause, a "
                        + "restart or a leader change"),
        OTHER_ROWS(Severity.WARNING,
                "These transactions also wait for this participant, but belong to other overview rows and are not "
                        + "included. Remove the row from the filter to include them"),
        CAUSE_EMPTY(Severity.WARNING,
                "The transactions of this overview row may still be unfinished. Check the overview again, "
                        + "or remove the row from the filter"),
        INCOMPLETE_TARGET(Severity.WARNING,
                "Calls are pending for targets that the filter names only in part. Use a full target"),
        ADDRESS_SPELLING(Severity.INFO,
                "A participant matches only as it is spelled in its URL, not by an alias or a part of its "
                        + "name"),
        ERROR_SPELLING(Severity.INFO,
                "The error filter is case-sensitive, and has no wildcards"),
        TEXT_SPELLING(Severity.INFO,
                "The text is matched as one phrase, including its spaces, and has no wildcards"),
        WHOLE_VALUES(Severity.INFO,
                "A business key, label, parent gid or tenant matches only by its whole, case-sensitive "
                        + "value"),
        ONLY_UNFINISHED(Severity.INFO,
                "Finished transactions are omitted, because the filter applies to pending calls"),
        ONLY_DTM_WORKFLOWS(Severity.INFO,
                "This kind covers only dtm workflows. A Java workflow is a branch of a Saga or message; "
                        + "find it by its participant");

        private final Severity severity;
        private final String text;

        Type(Severity severity, String text) {
            this.severity = severity;
            this.text = text;
        }
    }

    @JsonProperty
    public Severity severity() {
        return type.severity;
    }

    @JsonProperty
    public String text() {
        return type.text + (subjects.isEmpty() ? "" : ": " + String.join(", ", subjects)) + ".";
    }
}
