package io.holdfast.admin.command;

import io.holdfast.admin.diagnosis.OwedCall;
import io.holdfast.admin.diagnosis.Reversibility;
import io.holdfast.admin.notice.Notice;
import io.holdfast.admin.notice.Notice.Type;
import io.holdfast.admin.notice.Notices;
import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Branch;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Transaction;
import io.holdfast.engine.PayloadsAtEnd;
import io.holdfast.engine.operations.Decisions;
import io.holdfast.seata.translation.Incident;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiPredicate;

/** Describes the effects of operator commands, and the work that a transaction leaves behind. Every client shows these notices. Thread-safe. */
public final class Consequences {

    private final BiPredicate<Transaction, Branch> mayBeWorkflow;

    /** @param mayBeWorkflow whether a branch can be a Java workflow, whose undos only its service knows */
    public Consequences(BiPredicate<Transaction, Branch> mayBeWorkflow) {
        this.mayBeWorkflow = mayBeWorkflow;
    }

    public List<Notice> of(OperatorAction action, Transaction transaction) {
        Notices notices = new Notices();
        if (transaction.state().isFinished()) {
            notices.add(Type.FINISHED);
            return notices.toList();
        }
        notices.addIf(transaction.isRestored(), Type.CHECK_RESTORED);
        switch (action) {
            case RETRY -> retry(transaction, notices);
            case RESUME -> resume(transaction, notices);
            case PAUSE -> pause(transaction, notices);
            case CANCEL -> cancel(transaction, notices);
            case SETTLE -> settle(transaction, notices);
        }
        return notices.toList();
    }

    public static boolean mayBeUnsafe(OperatorAction action) {
        return action == OperatorAction.CANCEL || action == OperatorAction.RESUME;
    }

    /** Why the command must be forced; empty if it need not be. */
    public Optional<String> refusal(OperatorAction action, Transaction transaction) {
        if (!mayBeUnsafe(action) || action != OperatorAction.CANCEL && !transaction.hasResources()) {
            return Optional.empty();
        }
        List<String> risks = of(action, transaction).stream()
                .filter(notice -> notice.severity() == Notice.Severity.UNSAFE)
                .map(Notice::text).toList();
        return risks.isEmpty()
                ? Optional.empty()
                : Optional.of(String.join(" ", risks)
                        + " To accept this and repair the data yourself, "
                        + action.name().toLowerCase(Locale.ROOT)
                        + " this transaction alone with --force (REST: \"force\": true)");
    }

    /** The work that stays in effect or undone, although the transaction was cancelled or settled. */
    public List<Notice> remainingWork(Transaction transaction) {
        Notices notices = new Notices();
        if (transaction.state() == State.SETTLED_BY_HAND) {
            notices.addIf(transaction.isRestored(), Type.CHECK_RESTORED);
            ManualRepair.describe(transaction, notices);
        }
        unreversed(transaction, notices);
        return notices.toList();
    }

    private void unreversed(Transaction transaction, Notices notices) {
        if (Decisions.of(transaction) != Decision.CANCEL) {
            return;
        }
        notices.addIf(transaction.isRestored(), Type.CHECK_RESTORED);
        Reversibility.commitCheckOfMessage(transaction).ifPresentOrElse(check -> {
            notices.addIf(check.forward() == Progress.DONE, Type.SENDER_COMMITTED);
            notices.addIf(check.forward() == Progress.ABANDONED, Type.ASK_OWNER);
        }, () -> notices.addIf(Reversibility.followsOtherWork(transaction), Type.PARENT_NOT_REVERSED));
        for (Branch branch : transaction.branches()) {
            if (Reversibility.staysInEffect(transaction, branch)) {
                notices.add(Type.NOT_REVERSED, branch.branchId());
            } else if (branch.forward() != Progress.IDLE && mayBeWorkflow.test(transaction, branch)) {
                notices.add(Type.CHECK_STEPS, branch.branchId());
            }
        }
    }

    private void retry(Transaction transaction, Notices notices) {
        // This applies to a paused transaction too, whose call follows when it is resumed.
        blocked(transaction, transaction.state() == State.CONFIRMING
                ? Type.RETRIES_BLOCKED_COMMIT
                : Type.RETRIES_BLOCKED_ROLLBACK, notices);
        if (transaction.isPaused()) {
            notices.add(Type.STAYS_PAUSED);
        } else if (OwedCall.urls(transaction).findAny().isEmpty()) {
            notices.addIf(!transaction.isBlocked(), Type.NOTHING_TO_CALL);
        } else if (transaction.isPrepared()
                && transaction.terms().kindTerms() instanceof KindTerms.StateMachine) {
            notices.add(Type.CALLS_NOW);
        } else if (transaction.isPrepared()) {
            notices.add(transaction.kind() == TransactionKind.WORKFLOW ? Type.RUNS_AGAIN : Type.EARLY_CALLBACK);
        } else {
            notices.add(Type.CALLS_NOW);
            limitsOfCalls(transaction, notices);
        }
    }

    private static void blocked(Transaction transaction, Type type, Notices notices) {
        Operation operation = transaction.state().operation();
        if (operation != null && transaction.isBlocked()) {
            transaction.branches().stream().filter(branch -> branch.progress(operation) == Progress.FAILED)
                    .forEach(branch -> notices.add(type, branch.branchId()));
        }
    }

    private static boolean holdsLocks(Transaction transaction) {
        return transaction.branches().stream().anyMatch(branch -> !branch.locks().rows().isEmpty());
    }

    private void resume(Transaction transaction, Notices notices) {
        blocked(transaction, Type.STAYS_BLOCKED, notices);
        notices.addIf(transaction.isPaused() && transaction.hasResources() && transaction.isRestored()
                && transaction.terms().kindTerms() instanceof KindTerms.Managed
                && Decisions.of(transaction) != Decision.CONFIRM && Incident.of(transaction).isEmpty(),
                Type.RESUMES_RESTORED);
        notices.addIf(transaction.isHeld(), Type.RELEASES_HOLD);
        if (!transaction.isPaused()) {
            notices.add(Type.NOT_PAUSED);
        } else if (transaction.isHeld() && !transaction.paused().isEmpty()) {
            notices.add(Type.STAYS_PAUSED);
        } else if (transaction.isBlocked()) {
            notices.addIf(OwedCall.urls(transaction).findAny().isPresent(), Type.CALLS_CONTINUE);
        } else if (Decisions.of(transaction) == Decision.CANCEL
                && !(transaction.terms().kindTerms() instanceof KindTerms.StateMachine)) {
            notices.add(Type.RESUMES_CANCELLATION);
            unreversed(transaction, notices);
        } else {
            notices.add(Type.CALLS_CONTINUE);
            // The pause may have used up most of the time.
            deadline(transaction, notices);
            limitsOfCalls(transaction, notices);
        }
    }

    private void limitsOfCalls(Transaction transaction, Notices notices) {
        notices.addIf(transaction.terms().dueWallMillis() != 0, Type.DELAY_APPLIES);
        if (transaction.state() == State.RUNNING && transaction.terms().policy().retryLimit() > 0) {
            notices.add(Type.RETRY_LIMIT);
            risksOfCancellation(transaction, notices);
        }
    }

    private void deadline(Transaction transaction, Notices notices) {
        if (transaction.state().isUndecided() && transaction.terms().deadlineAtMillis() != 0) {
            notices.add(Type.DEADLINE_APPLIES);
            if (transaction.mode() == Mode.SAGA) {
                risksOfCancellation(transaction, notices);
            }
        }
    }

    /** A deadline or retry limit cancels a Saga even where an operator would be refused. Any action may have started by then. */
    private void risksOfCancellation(Transaction saga, Notices notices) {
        notices.addIf(isReliedOn(saga), Type.RISKS_OTHER_WORK);
        for (Branch branch : saga.branches()) {
            if (Reversibility.lacksReversal(saga, branch)) {
                notices.add(Type.RISKS_NO_COMPENSATION, branch.branchId());
            } else if (mayBeWorkflow.test(saga, branch)) {
                notices.add(Type.RISKS_NO_UNDO, branch.branchId());
            }
        }
    }

    private static boolean isReliedOn(Transaction transaction) {
        // Until its check has passed, the commit that starts a Saga may still be on its way.
        return Reversibility.followsOtherWork(transaction)
                || Reversibility.commitCheckOfMessage(transaction).isPresent()
                || Reversibility.commitCheck(transaction).filter(check -> check.forward() != Progress.DONE).isPresent();
    }

    private void pause(Transaction transaction, Notices notices) {
        if (!transaction.paused().isEmpty()) {
            notices.add(Type.REPLACES_PAUSE, transaction.paused());
        }
        notices.add(Type.STAYS_PAUSED);
        if (transaction.kind() == TransactionKind.WORKFLOW) {
            notices.add(Type.WORKFLOW_CONTINUES);
        } else {
            notices.add(transaction.state() == State.TRYING ? Type.CALLER_CONTINUES : Type.CALLS_IN_PROGRESS);
        }
        if (!transaction.isHeld()) {
            deadline(transaction, notices);
        }
        notices.addIf(holdsLocks(transaction), Type.KEEPS_LOCKS);
        notices.addIf(Reversibility.followsOtherWork(transaction), Type.PARENT_CONTINUES);
        notices.add(Type.CHILDREN_CONTINUE);
    }

    private void cancel(Transaction transaction, Notices notices) {
        if (!transaction.isCancellable()) {
            notices.add(Type.NOT_CANCELLABLE);
            return;
        }
        boolean isSaga = transaction.mode() == Mode.SAGA;
        notices.add(isSaga ? Type.CALLS_COMPENSATION : Type.CALLS_CANCEL);
        notices.addIf(isReliedOn(transaction), Type.FOLLOWS_OTHER_WORK);
        notices.addIf(transaction.isRestored(), Type.CANCELS_RESTORED);
        for (Branch branch : transaction.branches()) {
            // Unless the Saga is paused, a later action can start before the command is applied.
            if (isSaga && transaction.isPaused() && !transaction.isRestored() && branch.forward() == Progress.IDLE) {
                continue;
            }
            if (Reversibility.lacksReversal(transaction, branch)) {
                notices.add(isSaga ? Type.NO_COMPENSATION : Type.NOT_REVERSED, branch.branchId());
            } else if (mayBeWorkflow.test(transaction, branch)) {
                notices.add(Type.MAY_LACK_UNDO, branch.branchId());
            }
        }
        notices.addIf(transaction.isPaused(), Type.STAYS_PAUSED);
        notices.add(Type.CHILDREN_CONTINUE);
        notices.add(Type.IRREVERSIBLE);
    }

    private void settle(Transaction transaction, Notices notices) {
        if (Incident.of(transaction).isPresent()) {
            notices.add(Type.INCIDENT_NOT_REPAIRED);
            deletedPayloads(transaction, notices);
            notices.add(Type.IRREVERSIBLE);
            return;
        }
        notices.add(Type.CALLS_STOP);
        Decision decision = Decisions.of(transaction);
        notices.add(decision == null
                ? Type.STAYS_UNDECIDED
                : decision == Decision.CONFIRM ? Type.STAYS_CONFIRMED : Type.STAYS_CANCELLED);
        // After a restore, no launcher is connected, and a cancel could contradict a lost commit.
        if (ResourceRepair.awaitsLauncher(transaction) && !transaction.isRestored()) {
            notices.add(Type.CANCEL_FIRST);
        } else {
            notices.addIf(ResourceRepair.needsPause(transaction), Type.PAUSE_FIRST);
            notices.addIf(holdsLocks(transaction), Type.RELEASES_LOCKS);
            ManualRepair.describe(transaction, notices);
        }
        unreversed(transaction, notices);
        deletedPayloads(transaction, notices);
        notices.addIf(transaction.state() != State.TRYING && !transaction.isRejectedMessage(), Type.CALLS_IN_PROGRESS);
        notices.add(Type.CHILDREN_CONTINUE);
        notices.add(Type.IRREVERSIBLE);
    }

    private static void deletedPayloads(Transaction transaction, Notices notices) {
        boolean keepsPayloads = PayloadsAtEnd.areKept(transaction);
        for (Branch branch : transaction.branches()) {
            if ((branch.payloadBytes() > 0 && !keepsPayloads) || branch.tryResultBytes() > 0) {
                notices.add(Type.PAYLOADS_DELETED, branch.branchId());
            }
        }
    }
}
