package io.holdfast.admin.diagnosis;

import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.core.Branch;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.KindTerms;
import io.holdfast.core.RecoveryDirection;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.seata.translation.Incident;
import io.holdfast.seata.translation.XaVote;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The parts of a {@link Diagnosis} for a transaction of Seata's clients, whose branches are resources. */
final class ResourceDiagnosis {

    private final Transaction transaction;
    private final KindTerms.@Nullable StateMachine machine;
    private final boolean isIncident;

    ResourceDiagnosis(Transaction transaction) {
        this.transaction = transaction;
        this.isIncident = Incident.of(transaction).isPresent();
        this.machine = transaction.terms().kindTerms() instanceof KindTerms.StateMachine terms ? terms : null;
    }

    boolean isIncident() {
        return isIncident;
    }

    /** The first branch that waits for an operator. */
    Optional<Branch> blocked() {
        Operation operation = transaction.state().operation();
        return transaction.branches().stream()
                .filter(branch -> operation != null && branch.progress(operation) == Progress.FAILED).findFirst();
    }

    /** Empty if the text of the mode applies. */
    Optional<String> stateText() {
        if (isIncident() && !transaction.state().isFinished()) {
            return Optional.of("an incident of a Seata client, which awaits a review");
        }
        if (machine != null) {
            return machineText(machine.direction());
        }
        Operation operation = transaction.state().operation();
        List<Branch> branches = transaction.branches().stream().filter(branch -> !branch.isRefused()).toList();
        String progress = branches.stream()
                .filter(branch -> operation != null && branch.progress(operation) == Progress.DONE).count()
                + " of " + branches.size();
        String blocked = transaction.isBlocked() ? ", but blocked; " : "; ";
        return switch (transaction.state()) {
            case TRYING -> Optional
                    .of("undecided, with " + Diagnosis.counted(branches.size(), "branch", "branches"));
            case CONFIRMING -> Optional.of("decided to commit" + blocked + progress + " completed");
            case CANCELLING -> Optional.of("decided to roll back" + blocked + progress + " rolled back");
            case RUNNING, COMPENSATING, CONFIRMED, CANCELLED, SETTLED_BY_HAND -> Optional.empty();
        };
    }

    private Optional<String> machineText(RecoveryDirection direction) {
        return switch (transaction.state()) {
            case TRYING -> Optional.of(switch (direction) {
                case AFTER_TIMEOUT -> "undecided: the state machine has not reported its end";
                case FORWARD -> "undecided: the state machine has to continue after a failure";
                case BACKWARD -> "undecided: the state machine has to compensate";
            });
            case CONFIRMING -> Optional.of("the state machine succeeded; deleting undo logs");
            case CANCELLING -> Optional.of("the state machine failed or was compensated; deleting undo logs");
            case CONFIRMED -> Optional.of("confirmed: the state machine succeeded");
            case CANCELLED -> Optional.of("cancelled: the state machine failed or was compensated");
            case RUNNING, COMPENSATING, SETTLED_BY_HAND -> Optional.empty();
        };
    }

    String undecided() {
        int waiting = transaction.lockRequests().size();
        return "The caller has not decided yet" + (waiting == 0
                ? "."
                : "; " + Diagnosis.counted(waiting, "branch is", "branches are") + " waiting for row locks.");
    }

    /** The subject of a sentence about the call of a branch. */
    String call(Branch branch, Operation operation) {
        return name(branch, operation) + " of branch " + branch.branchId() + " for " + resourceOf(branch).id();
    }

    /** The name of an operation, at the start of a sentence. */
    String name(Branch branch, Operation operation) {
        return switch (resourceOf(branch).type()) {
            case AT -> operation.isForward() || machine != null ? "Undo log cleanup" : "AT rollback";
            case TCC -> operation.isForward() ? "Confirm" : "Cancel";
            case XA -> operation.isForward() ? "XA commit" : "XA rollback";
            case SAGA -> operation.isForward() ? "Commit" : "Compensation";
        };
    }

    /** Seata's clients never report ongoing work; the server repeats a call for these reasons. */
    String whyRepeated() {
        return transaction.isPrepared()
                ? " is repeated, because the state machine changes its direction"
                : " is repeated, because the database does not show the XA branch to this client yet";
    }

    /** What an operator has to do about a blocked branch, without a full stop. */
    String repair() {
        return transaction.state() == State.CONFIRMING
                ? "an operator must retry if the database still lists the prepared branch, and otherwise apply any lost"
                        + " writes and settle the transaction"
                : "an operator must repair the rows, delete the undo log and retry";
    }

    String blockedOutlook() {
        if (transaction.state() == State.CONFIRMING) {
            return "The blocked commit is not retried automatically; the decision is final, so the other branches commit.";
        }
        return "The blocked rollback is not retried automatically, and its rows stay locked against other transactions.";
    }

    /** What happens to an undecided state machine without intervention. */
    String machineOutlook(@Nullable PendingCall callback) {
        if (transaction.isPaused()) {
            return "The state machine is not recovered until an operator resumes the transaction, but it can still run and end.";
        }
        String recovery = switch (Objects.requireNonNull(machine).direction()) {
            case AFTER_TIMEOUT -> "recover";
            case FORWARD -> "continue";
            case BACKWARD -> "compensate";
        };
        return "The coordinator asks the application " + Diagnosis.whenCalledBack(callback) + " to " + recovery
                + " the state machine, and retries until it has ended.";
    }

    /** Whether the branch is known to have no lock or reservation. */
    boolean holdsNothing(Branch branch) {
        return switch (resourceOf(branch).type()) {
            case AT -> branch.locks().rows().isEmpty();
            case XA -> Reversibility.isReadOnly(branch);
            case TCC, SAGA -> isIncident;
        };
    }

    /** Empty for a pending call, which {@link Diagnosis} describes with its attempts. */
    Optional<String> branchText(Branch branch) {
        if (isIncident) {
            return Optional.of("records the incident; no client is called");
        }
        if (Reversibility.isReadOnly(branch)) {
            return Optional.of(branch.isRefused()
                    ? "refused by an earlier release, which prevents the commit"
                    : "read-only; nothing to complete");
        }
        Operation operation = branch.backward() == Progress.IDLE ? Operation.CONFIRM : Operation.CANCEL;
        return switch (branch.progress(operation)) {
            case OWED -> Optional.empty();
            case DONE -> Optional.of(doneText(branch, operation));
            case FAILED, ABANDONED -> Optional.of(name(branch, operation) + (transaction.state().isFinished()
                    ? " was blocked when the transaction was settled by hand"
                    : " is blocked"));
            case IDLE -> Optional.of(idleText(branch));
        };
    }

    private String doneText(Branch branch, Operation operation) {
        if (machine != null) {
            return "undo log released; the coordinator does not undo its writes";
        }
        if (operation.isForward() && resourceOf(branch).type() != ResourceType.XA && resourceOf(branch).hasFailed()) {
            return "its client reported a failure before the commit, so its writes may be missing";
        }
        return switch (resourceOf(branch).type()) {
            case AT -> operation.isForward() ? "committed" : "rolled back";
            case XA -> XaVote.ROLLED_BACK.isOf(branch)
                    ? "rolled back by its application"
                    : operation.isForward() ? "committed" : "rolled back";
            case TCC -> operation.isForward() ? "confirmed" : "cancelled";
            case SAGA -> operation.isForward() ? "action stays in effect" : "compensated";
        };
    }

    private String idleText(Branch branch) {
        return switch (transaction.state()) {
            case CONFIRMING -> name(branch, Operation.CONFIRM) + " is waiting for earlier branches";
            case CANCELLING -> name(branch, Operation.CANCEL) + " is waiting for newer branches";
            case SETTLED_BY_HAND -> "not called before the transaction was settled by hand";
            case TRYING, RUNNING, COMPENSATING, CONFIRMED, CANCELLED -> registeredText(resourceOf(branch));
        };
    }

    private static String registeredText(Resource resource) {
        String text = resource.hasFailed() ? "its client reported a failure" : "registered";
        if (resource.type() == ResourceType.AT) {
            return text + "; holds " + Diagnosis.counted(resource.locks().rows().size(), "row lock", "row locks");
        }
        return resource.type() == ResourceType.XA ? text + "; may hold database locks" : text;
    }

    private static Resource resourceOf(Branch branch) {
        return Objects.requireNonNull(branch.resource());
    }
}
