package io.holdfast.seata.translation;

import io.holdfast.core.Branch;
import io.holdfast.core.Payload;
import io.holdfast.core.ResourceClient;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.holdfast.engine.operations.Bounds;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An event that may have left wrong data. Its transaction may have ended, so a transaction of its own records it. The only call of
 * that one always fails, which keeps it flagged until an operator settles it.
 */
public enum Incident {
    LATE_CANCEL(
            "the cleanup of tcc_fence_log may have made this Cancel an empty rollback, so its reservation may remain."
                    + " Read its context with tx payload GID LATE_CANCEL. Check the business data, then settle this transaction"),
    LATE_CONFIRM("if its row in tcc_fence_log was inserted again after a cleanup, this Confirm may have run twice."
            + " Check the business data, then settle this transaction"),
    ABANDONED_PREPARE(
            "an XA branch has failed. If it has lost its connection, its prepare can still complete. Once no prepare"
                    + " is waiting in the database, roll the branch back there if it is listed, then settle this transaction"),
    FAILED_XA_BRANCHES(
            "a local XA rollback looks like a connection loss during the prepare, after which a branch keeps its locks."
                    + " Roll back any prepared branch of the transactions that the log names for this incident, then settle this"
                    + " transaction. See the risk abandoned-prepares"),
    XA_IN_ACTION("an action may have written through an XA data source, so it may be undone twice or not at all."
            + " Check the business data, then settle this transaction"),
    AT_IN_ACTION("an action may have written through an AT branch, so it may be undone twice or not at all."
            + " Unless it calls no other action or service, check the transactions that the log names for this incident."
            + " Then settle this transaction. See the risk at-in-actions"),
    MACHINE_AFTER_XA("a state machine could not see the writes of the XA branches of its transaction."
            + " Check the business data, then settle this transaction"),
    UNFENCED_COMPENSATION("a compensation may have run twice, or before the end of its action. Check the business data,"
            + " then settle this transaction"),
    COMPENSATED_ACTION(
            "a compensation also runs if its action has failed or is still running. Unless it checks that itself,"
                    + " check the transactions that the log names for this incident. Then settle this transaction. See the risk"
                    + " unfenced-compensations"),
    CLOSED_AFTER_CANCEL(
            "a client has disconnected just after the rollback of an action, which can lose a delayed report of its"
                    + " context. If the action adds to its context, check its rollbacks of that time. Then settle this"
                    + " transaction. See the risk delayed-contexts"),
    LOSSY_CONTEXT(
            "the context of an action has objects, lists, times or long numbers, which its client can read back with other values."
                    + " Check its reservations. Pass strings instead or accept the risk lossy-contexts, then settle this transaction"),
    LATE_CONTEXT(
            "phase 2 may have missed the latest context of an action, so its reservation may remain. The payload is"
                    + " that context. Check the business data, then settle this transaction"),
    RECOVERED_MACHINE("a state machine has run after a recovery, which can skip states or use outdated variables."
            + " Check each attempt in seata_state_inst against the business data, then settle this transaction"),
    FAILED_AT_BRANCH(
            "a transaction has committed although the local commit of an AT branch threw an exception. Its writes may"
                    + " be missing, or in effect twice after a retry. Check the business data, then settle this transaction"),
    FAILED_NESTED_MACHINE("a transaction has committed although its state machine failed or was compensated. Check the"
            + " business data, then settle this transaction"),
    RESTORED_BACKUP("the server was restored from a backup, which lacks later transactions, row locks and decisions."
            + " Reconcile the business data as in \"Seata clients\" in docs/operations/backup.md, then settle this"
            + " transaction to resume Seata's protocol"),
    RESTORED_TRANSACTION(
            "a transaction from a backup may have committed or gained branches later, whatever its state says."
                    + " Check the business data. If it is paused, resume it to roll back its known branches, or repair and settle it. Then settle this"
                    + " transaction"),
    UNKNOWN_TRANSACTION(
            "a client has decided a transaction that is lost, has expired, or belongs to another coordinator, so"
                    + " none of its branches was called. Look for its xid in undo_log and tcc_fence_log, repair the business"
                    + " data, then settle this transaction"),
    SLOW_XA_COMMIT("a commit has returned while XA branches were pending, so later work may have missed their writes."
            + " Once they have committed, check the business data, then settle this transaction"),
    UNSYNCED_XA_ROLLBACK(
            "the rollback of an XA branch could not be confirmed, and a database crash may have undone it. If"
                    + " XA RECOVER lists the branch, roll it back there. Then settle this transaction"),
    XA_FAILOVER(
            "another session may have completed an XA branch while its own was closing, which MariaDB can acknowledge"
                    + " without effect. Check the business data, and innodb_trx for transactions without a thread. XA RECOVER"
                    + " lists such a branch only after a database restart. Complete it, then settle this transaction"),
    UNTRACKED_MACHINE("the application of this incident has run a state machine under the xid of another one, so it is"
            + " never continued or compensated. Check its seata_state_machine_inst against the outcome of the xid,"
            + " then settle this transaction"),
    UNCOMPENSATED_FAILURE(
            "a state machine has failed without a compensation, although a sub-machine or an earlier attempt"
                    + " may have taken effect. Check seata_state_inst against the business data, then settle this transaction"),
    REFUSED_BRANCH(
            "a branch or state was refused, but its transaction can end with wrong data. The payload, or else"
                    + " the log of its client, names the reason. Check the business data, then settle this transaction"),
    CONFIRM_WITHOUT_TRY("a transaction has committed with a TCC branch whose registration or Try may have failed, so a"
            + " retried action may be confirmed twice. Check the business data, then settle this transaction"),
    LOST_REPORT(
            "a report about a branch or state machine was too large, or arrived during an outage. The payload is the"
                    + " reported context, if it fits. Check the business data, then settle this transaction"),
    LOST_CONTEXT(
            "an action was interrupted or may still be running, so phase 2 may have missed a delayed report of its context, and"
                    + " its reservation may remain. Check the business data, then settle this transaction. See the risk delayed-contexts"),
    RETRIED_ACTION("a transaction has committed several branches of one action, so a retry may have repeated its"
            + " effect. Check the business data, then settle this transaction. See the risk retried-actions"),
    UNREPORTED_RECOVERY(
            "an earlier end of a state machine may be unknown, so this one may follow a forward() or compensate()."
                    + " If so, check each attempt in seata_state_inst against the business data. Then settle this transaction"),
    REPORTING_ACTION(
            "the action in the payload adds to its context. If it reports that after its writes, any rollback can"
                    + " leave its reservation. Check its earlier rollbacks, make it report first, accept the risk"
                    + " delayed-contexts, then settle this transaction"),
    INTERRUPTED_ACTION(
            "an action was interrupted, which can lose a delayed report of its context. It is not known to send any."
                    + " If it adds to its context, check the transactions that the log names for this incident. Then settle"
                    + " this transaction. See the risk delayed-contexts"),
    INTERRUPTED_ENGINE(
            "state machines have ended after an interruption, which can hide a recovery. If this application calls"
                    + " forward() or compensate(), or has Loop states, check the transactions that the log names for this incident. Then settle"
                    + " this transaction. See the risk unreported-recoveries"),
    INTERRUPTED_STATE(
            "state machines were compensated after an interruption. A state whose service has crashed can stay in effect,"
                    + " unless its Status maps every exception to UN. Check the transactions that the log names for this incident, then"
                    + " settle this transaction. See the risk failed-states"),
    COMPENSATED_MACHINE(
            "a compensate() of a running state machine misses its later states, and looks like any compensation. If the"
                    + " application calls it, check the transactions that the log names for this incident. Then settle this transaction."
                    + " See the risk unreported-recoveries"),
    LOOP_STATE(
            "a Loop state can skip elements after a failure or an outage, and still succeed. Check its earlier runs against the"
                    + " business data, and replace it by one state. Then settle this transaction. See the risk loop-states"),
    DUPLICATE_DATA_SOURCE(
            "a process has two data sources with one URL, and rolls back only through the last one. Give each its"
                    + " own URL, look for remaining undo logs, then settle this transaction. See the risk duplicate-data-sources"),
    UNREVIEWED_AT(
            "an application has used AT without the agent. Check its business data, and see \"Modes\" in"
                    + " docs/reference/seata.md. Add the agent or accept the risk at-mode, then settle this transaction"),
    UNREVIEWED_ACTION(
            "an action was refused. TCC needs the agent or the risk tcc-mode, and Saga the risk saga-actions; see"
                    + " \"Modes\" in docs/reference/seata.md. Then settle this transaction"),
    LOCKING_READ(
            "an application uses FOR UPDATE or @GlobalLock. Under @GlobalLock, without the agent, or with unlockedTables=*, that lock can end"
                    + " with its local transaction. If a later one relies on such a read,"
                    + " join them and check the business data for lost updates. Accept the risk locking-reads, then settle this"
                    + " transaction"),
    CHANGED_KEY(
            "the keys of a table differ in their number of columns, so its rows may not be locked. If its primary key has"
                    + " changed, restart its clients and check the rollbacks since. If its values contain underscores, accept the"
                    + " risk key-columns. Then settle this transaction"),
    RETRIED_WRITE(
            "an application may have written one AT table or XA database in two branches of a transaction. If a retry can cause that, check the"
                    + " transactions that the log names for this incident. Otherwise accept the risk retried-writes. Then settle"
                    + " this transaction"),
    LEAKED_XID(
            "an application has used an xid after its decision. That is harmless for a slow request after a timeout."
                    + " If a thread has kept the xid, as after an asynchronous controller,"
                    + " other requests may have joined that transaction. Check those that the log names for this incident, then"
                    + " settle this transaction. See the risk leaked-xids"),
    INTERRUPTED_COMMIT(
            "transactions have committed after an interruption, in which a write may have failed. If the applications"
                    + " write in transaction listeners or catch such failures, check those that the log names for this incident."
                    + " Then settle this transaction. See the risk lost-registrations"),
    REFUSED_QUERY(
            "a FOR UPDATE or @GlobalLock has met a locked row. In a transaction listener, Spring discards that failure with"
                    + " the writes. If the application writes there, check its business data. Then settle this transaction. See"
                    + " the risk ignored-conflicts"),
    FORWARDED_ACTION(
            "two applications have registered one action name in a transaction. If one forwards to the other, phase 2 runs"
                    + " twice. Check the transactions that the log names for this incident, then settle this transaction. See the"
                    + " risk forwarded-actions"),
    SHARED_ACTION_NAME(
            "an application uses one action name twice. If the actions differ, one is completed by the methods of the other. Rename it,"
                    + " check its business data, then settle this transaction. See the risk shared-action-names"),
    STATE_MACHINE_ENGINE(
            "an application has a state machine engine. Its state machines are refused, but nested and unpersisted"
                    + " ones start without a request. Add the agent or accept the risk state-machines, then settle this transaction"),
    MISSED_AT_TABLE(
            "while an application could not reach Holdfast, it used a table outside AT mode that another one may have begun to"
                    + " write in AT mode. The payload names the application and the table. Check its results of that time for undecided data, then settle this transaction"),
    SETTLED_ROLLBACK(
            "an AT rollback has completed after its transaction was settled. Unless its undo log had been deleted, it may have"
                    + " undone a later write to its rows. Check the business data, then settle this transaction"),
    FAILED_STATE("a state has failed, and a compensation can omit its earlier attempts or later states. Once the state"
            + " machine has ended, check seata_state_inst against the business data, then settle this transaction"),
    LATE_STATE_MACHINE("a state machine has reported a result that its transaction can no longer handle. Check"
            + " seata_state_machine_inst, continue or compensate it, then settle this transaction");

    /** The stored incidents. */
    public interface Recorder {

        /** Whether an incident with that gid is open, or was settled within the retention period. */
        CompletableFuture<Boolean> contains(String gid);

        /** Stores an incident, unless the same one is open for that branch. Returns its gid, or fails unless it is stored. */
        CompletableFuture<String> record(Incident incident, String xid, String branchId, ResourceClient client,
                Payload evidence);

        /** Stores it for the branch or, if it is standing, for the resource. */
        default CompletableFuture<String> recordInScope(Incident incident, String xid, String branchId,
                ResourceClient client, String resourceId, Payload evidence) {
            return incident.isStanding()
                    ? new StandingIncident(incident, client, resourceId).recordFor(xid, this)
                    : record(incident, xid, branchId, client, evidence);
        }
    }

    private final String advice;

    Incident(String advice) {
        this.advice = advice;
    }

    /** For a failed branch whose launcher has asked to commit; null if it needs none. */
    static @Nullable Incident ofIgnoredFailure(boolean isCommitted, Branch branch, TranslationOptions options) {
        return switch (Objects.requireNonNull(branch.resource()).type()) {
            case AT -> isCommitted && !options.accepts(Risk.FAILED_AT_BRANCHES) ? FAILED_AT_BRANCH : null;
            case SAGA -> isCommitted && !options.accepts(Risk.NESTED_STATE_MACHINES) ? FAILED_NESTED_MACHINE : null;
            // Spring only logs the failure of a prepare.
            case XA -> !isCommitted && !branch.isRefused() && !options.accepts(Risk.ABANDONED_PREPARES)
                    ? ABANDONED_PREPARE
                    : null;
            case TCC -> isCommitted ? CONFIRM_WITHOUT_TRY : null;
        };
    }

    /** The incident that the transaction records; empty for any other transaction. */
    public static Optional<Incident> of(Transaction transaction) {
        if (!transaction.hasResources() || transaction.branches().isEmpty()) {
            return Optional.empty();
        }
        String branchId = transaction.branches().getFirst().branchId();
        return Stream.of(values()).filter(incident -> incident.name().equals(branchId)).findFirst();
    }

    /** The xid that the recorded incident concerns; empty for any other transaction. */
    public static Optional<String> subjectOf(Transaction transaction) {
        return of(transaction)
                .map(incident -> Objects.requireNonNull(transaction.branches().getFirst().resource()).id());
    }

    /** Of its only call, which reaches no participant. */
    public String address() {
        return Addresses.of(ResourceType.TCC, "", name());
    }

    /** What may have happened, and what an operator has to do. */
    public String advice() {
        return advice;
    }

    /** Whether it concerns a usage or the server, instead of one transaction. */
    boolean isStanding() {
        return switch (this) {
            case FAILED_XA_BRANCHES, REPORTING_ACTION, INTERRUPTED_ACTION, INTERRUPTED_ENGINE, INTERRUPTED_COMMIT,
                    DUPLICATE_DATA_SOURCE, CHANGED_KEY, RETRIED_WRITE, LEAKED_XID, REFUSED_QUERY, FORWARDED_ACTION,
                    SHARED_ACTION_NAME, STATE_MACHINE_ENGINE, COMPENSATED_ACTION, CLOSED_AFTER_CANCEL,
                    UNREVIEWED_AT, UNREVIEWED_ACTION, LOCKING_READ, INTERRUPTED_STATE, LOSSY_CONTEXT,
                    COMPENSATED_MACHINE, AT_IN_ACTION, MISSED_AT_TABLE,
                    LOOP_STATE, RESTORED_BACKUP ->
                true;
            default -> false;
        };
    }

    /** The last part of the gid. The branches of a repeated action share one incident. */
    String partOf(String branchId) {
        return this == RETRIED_ACTION || this == CONFIRM_WITHOUT_TRY ? "retry" : branchId;
    }

    /** The ids of other branches are numbers. */
    static boolean isBranch(String branchId) {
        return Character.isLetter(branchId.charAt(0));
    }

    static Result resultOf(String branchId) {
        return new Result.Unknown(Trouble.UNEXPECTED_ANSWER, valueOf(branchId).advice);
    }

    /** The gid under which an incident is recorded. */
    public static String gid(String xid, String branchId) {
        return Bounds.knownGid("xid", xid + ":late:" + branchId);
    }

    /** @param engine without flow rules, which must not reject an incident */
    public static Recorder recorder(Coordinator engine) {
        return new IncidentStore(engine);
    }
}
