package io.holdfast.admin.command;

import io.holdfast.admin.diagnosis.Reversibility;
import io.holdfast.admin.notice.Notice.Type;
import io.holdfast.admin.notice.Notices;
import io.holdfast.api.Decision;
import io.holdfast.api.Operation;
import io.holdfast.core.Branch;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.KindTerms;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.engine.operations.Decisions;
import io.holdfast.seata.translation.Incident;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The {@link ManualRepair} of a transaction whose branches are resources. */
final class ResourceRepair {

    private ResourceRepair() {
    }

    /** Whether a decision can still contradict a repair. */
    static boolean awaitsLauncher(Transaction transaction) {
        return hasClientData(transaction) && Decisions.of(transaction) == null
                && !(transaction.terms().kindTerms() instanceof KindTerms.StateMachine);
    }

    /** Whether a call can still repeat a repair. */
    static boolean needsPause(Transaction transaction) {
        return hasClientData(transaction) && !transaction.isPaused();
    }

    private static boolean hasClientData(Transaction transaction) {
        return transaction.hasResources() && Incident.of(transaction).isEmpty();
    }

    static void describe(Transaction transaction, Notices notices) {
        if (Incident.of(transaction).isPresent()) {
            notices.add(Type.INCIDENT_NOT_REPAIRED);
            return;
        }
        Decision decision = Decisions.of(transaction);
        if (transaction.terms().kindTerms() instanceof KindTerms.StateMachine) {
            notices.addIf(decision == null, Type.NEVER_RECOVERED);
            notices.addIf(decision == null, Type.UPDATE_FENCES);
            // It compensates the writes of its AT branches itself.
            transaction.branches().stream()
                    .filter(branch -> branch.forward() != Progress.DONE && branch.backward() != Progress.DONE)
                    .forEach(branch -> notices.add(Type.UNDO_LOG_REMAINS, branch.branchId()));
            return;
        }
        notices.addIf(decision == null, Type.ALL_OR_NOTHING);
        for (Branch branch : transaction.branches()) {
            if (!Reversibility.isReadOnly(branch)) {
                describe(branch, decision, notices);
            }
        }
    }

    private static void describe(Branch branch, @Nullable Decision decision, Notices notices) {
        ResourceType type = Objects.requireNonNull(branch.resource()).type();
        Progress progress = branch.progress(decision == Decision.CONFIRM ? Operation.CONFIRM : Operation.CANCEL);
        Type work;
        if (decision == null) {
            work = undecided(type);
        } else {
            work = decision == Decision.CONFIRM ? committing(type, progress) : rollingBack(type, progress);
        }
        notices.add(work, branch.branchId());
        if (progress != Progress.DONE && work != Type.UNDO_LOG_REMAINS && work != Type.APPLIED) {
            notices.add(Type.INSTANCES_CONTINUE, branch.branchId());
            if (type == ResourceType.TCC || type == ResourceType.SAGA) {
                notices.add(Type.UPDATE_FENCES, branch.branchId());
            }
        }
        notices.addIf(type == ResourceType.XA && progress != Progress.DONE,
                Type.XA_LOCKS);
    }

    private static Type undecided(ResourceType type) {
        return switch (type) {
            case AT -> Type.NOT_UNDONE;
            case TCC, XA -> Type.MAY_BE_RESERVED;
            case SAGA -> Type.OUTCOME_UNKNOWN;
        };
    }

    private static Type committing(ResourceType type, Progress progress) {
        if (progress == Progress.DONE) {
            return Type.APPLIED;
        }
        return switch (type) {
            case AT -> Type.UNDO_LOG_REMAINS;
            case TCC -> Type.CHECK_THEN_CONFIRM;
            case XA -> progress == Progress.FAILED ? Type.WRITES_LOST : Type.CHECK_THEN_CONFIRM;
            case SAGA -> Type.APPLIED;
        };
    }

    private static Type rollingBack(ResourceType type, Progress progress) {
        if (progress == Progress.DONE) {
            return Type.REVERSED;
        }
        return switch (type) {
            case AT -> progress == Progress.FAILED ? Type.CHANGED_ROWS : Type.NOT_UNDONE;
            case TCC, XA, SAGA -> Type.CHECK_THEN_REVERSE;
        };
    }
}
