package io.holdfast.spring.internal.transaction;

import io.holdfast.client.internal.propagation.OutsideScope;
import io.holdfast.client.internal.propagation.Scope;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * A callback that a Try has registered in the transaction of its caller. After the commit, it is no part of a body that may still be running.
 *
 * @param isCheck whether it is one of the starter, which has run up to the commit when the Try ended
 */
record CallbackOfTry(TransactionSynchronization callback, boolean isCheck) implements TransactionSynchronization {

    @Override
    public int getOrder() {
        return callback.getOrder();
    }

    @Override
    public void suspend() {
        unlessCheck(callback::suspend);
    }

    @Override
    public void resume() {
        unlessCheck(callback::resume);
    }

    @Override
    public void flush() {
        unlessCheck(callback::flush);
    }

    @Override
    public void beforeCompletion() {
        unlessCheck(callback::beforeCompletion);
    }

    @Override
    public void savepoint(Object savepoint) {
        unlessCheck(() -> callback.savepoint(savepoint));
    }

    @Override
    public void savepointRollback(Object savepoint) {
        unlessCheck(() -> callback.savepointRollback(savepoint));
    }

    @Override
    public void beforeCommit(boolean isReadOnly) {
        unlessCheck(() -> callback.beforeCommit(isReadOnly));
    }

    @Override
    public void afterCommit() {
        Scope.runIn(OutsideScope.INSTANCE, callback::afterCommit);
    }

    @Override
    public void afterCompletion(int status) {
        Scope.runIn(OutsideScope.INSTANCE, () -> callback.afterCompletion(status));
    }

    private void unlessCheck(Runnable step) {
        if (!isCheck) {
            step.run();
        }
    }
}
