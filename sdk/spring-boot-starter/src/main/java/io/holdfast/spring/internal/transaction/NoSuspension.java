package io.holdfast.spring.internal.transaction;

import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Refuses to suspend the transaction of a caller while its Try runs. The statements of that scope would wait for a second connection, and
 * their writes would survive a rollback for which no Cancel runs.
 */
final class NoSuspension implements TransactionSynchronization {

    /** Before any callback has unbound its resources. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /** A transaction of another manager suspends the callbacks too, but leaves the connection bound. */
    @Override
    public void suspend() {
        if (StackWalker.getInstance().walk(frames -> frames.map(StackWalker.StackFrame::getMethodName)
                .takeWhile(method -> !method.equals("getTransaction")).anyMatch("handleExistingTransaction"::equals))) {
            throw LocalTry.secondConnection("it suspends the caller's transaction with NOT_SUPPORTED or REQUIRES_NEW",
                    "Use the propagation REQUIRED or SUPPORTS there");
        }
    }
}
