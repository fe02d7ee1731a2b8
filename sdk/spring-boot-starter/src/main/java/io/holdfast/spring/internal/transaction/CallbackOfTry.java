package io.holdfast.spring.internal.transaction;

import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.client.internal.propagation.OutsideScope;
import io.holdfast.client.internal.propagation.Scope;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Runs a callback that a Try has registered in the transaction of its caller. After the commit, it is no part of a body that may still be
 * running. For the thread of the caller.
 */
final class CallbackOfTry {
    private @Nullable Object bodyScope;
    private boolean hasLeftBody;

    private CallbackOfTry() {
    }

    /** It stays registered itself, because Spring deduplicates callbacks and applications look theirs up. Spring's sorting is stable. */
    static List<TransactionSynchronization> ofApplication(TransactionSynchronization callback) {
        CallbackOfTry scope = new CallbackOfTry();
        return List.of(new Neighbour(callback.getOrder(), scope::leaveBody), callback,
                new Neighbour(callback.getOrder(), scope::returnToBody));
    }

    /** A check of the starter has run up to the commit when the Try ended. */
    static List<TransactionSynchronization> ofCheck(TransactionSynchronization check) {
        return List.of(new Remainder(check));
    }

    /** If {@code afterCommit} throws, the thread returns with {@code afterCompletion}. */
    private void leaveBody() {
        if (!hasLeftBody) {
            hasLeftBody = true;
            bodyScope = CurrentScope.replace(OutsideScope.INSTANCE);
        }
    }

    private void returnToBody() {
        hasLeftBody = false;
        CurrentScope.set(bodyScope);
    }

    private record Neighbour(int order, Runnable step) implements TransactionSynchronization {
        @Override
        public int getOrder() {
            return order;
        }

        @Override
        public void afterCommit() {
            step.run();
        }

        @Override
        public void afterCompletion(int status) {
            step.run();
        }
    }

    private record Remainder(TransactionSynchronization check) implements TransactionSynchronization {
        @Override
        public int getOrder() {
            return check.getOrder();
        }

        @Override
        public void afterCommit() {
            Scope.runIn(OutsideScope.INSTANCE, check::afterCommit);
        }

        @Override
        public void afterCompletion(int status) {
            Scope.runIn(OutsideScope.INSTANCE, () -> check.afterCompletion(status));
        }
    }
}
