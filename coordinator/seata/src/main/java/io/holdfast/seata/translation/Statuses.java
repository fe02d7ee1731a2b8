package io.holdfast.seata.translation;

import io.holdfast.api.Decision;
import io.holdfast.api.State;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Transaction;
import io.holdfast.seata.codec.GlobalStatus;

/** Describes a transaction in Seata's terms. Thread-safe: no state. */
final class Statuses {

    private Statuses() {
    }

    static GlobalStatus of(Transaction transaction) {
        boolean hasExpired = hasExpired(transaction);
        boolean isRetrying = transaction.branches().stream().anyMatch(branch -> !branch.lastError().isEmpty());
        return switch (transaction.state()) {
            case TRYING, RUNNING -> ofUndecided(transaction);
            case CONFIRMING -> isRetrying ? GlobalStatus.COMMIT_RETRYING : GlobalStatus.COMMITTING;
            case CANCELLING, COMPENSATING -> transaction.isBlocked()
                    ? GlobalStatus.ROLLBACK_FAILED
                    : ofRollback(hasExpired, isRetrying);
            case CONFIRMED -> GlobalStatus.COMMITTED;
            case CANCELLED -> hasExpired ? GlobalStatus.TIMEOUT_ROLLBACKED : GlobalStatus.ROLLBACKED;
            case SETTLED_BY_HAND -> isCommitted(transaction) ? GlobalStatus.COMMITTED : GlobalStatus.ROLLBACK_FAILED;
        };
    }

    static boolean hasExpired(Transaction transaction) {
        return transaction.terms().kindTerms() instanceof KindTerms.Managed managed && managed.hasExpired();
    }

    private static GlobalStatus ofUndecided(Transaction transaction) {
        if (!(transaction.terms().kindTerms() instanceof KindTerms.StateMachine machine)) {
            return GlobalStatus.BEGIN;
        }
        return switch (machine.direction()) {
            case AFTER_TIMEOUT -> GlobalStatus.BEGIN;
            case FORWARD -> GlobalStatus.COMMIT_RETRYING;
            case BACKWARD -> GlobalStatus.ROLLBACK_RETRYING;
        };
    }

    private static GlobalStatus ofRollback(boolean hasExpired, boolean isRetrying) {
        if (hasExpired) {
            return isRetrying ? GlobalStatus.TIMEOUT_ROLLBACK_RETRYING : GlobalStatus.TIMEOUT_ROLLBACKING;
        }
        return isRetrying ? GlobalStatus.ROLLBACK_RETRYING : GlobalStatus.ROLLBACKING;
    }

    /** Whether the decision is a commit. Settling keeps the decision, and is the last entry of the audit trail. */
    static boolean isCommitted(Transaction transaction) {
        State state = transaction.state() == State.SETTLED_BY_HAND
                ? transaction.audit().getLast().stateBefore()
                : transaction.state();
        return state.decision() == Decision.CONFIRM;
    }
}
