package io.holdfast.spring.internal.transaction;

import java.util.List;
import org.springframework.transaction.support.ResourceHolderSynchronization;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
/** Keeps an operation from committing before a message broker has its records. A retry would skip them. */
public final class BrokerTransactions {

    private static final List<String> LIBRARIES = List.of("org.springframework.kafka.", "org.springframework.amqp.",
            "org.springframework.jms.",
            "org.springframework.pulsar.");

    private BrokerTransactions() {
    }

    private record Acknowledgement(Runnable await) implements TransactionSynchronization {}

    /** Waits for a send after the last callback before the commit of this thread's transaction, if there is one. */
    public static void beforeCommit(Runnable await) {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new Acknowledgement(await));
        }
    }

    static void awaitSends() {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            for (TransactionSynchronization callback : TransactionSynchronizationManager.getSynchronizations()) {
                if (callback instanceof Acknowledgement send) {
                    send.await().run();
                }
            }
        }
    }

    /** Called before the commit of a fence. Spring would commit a transaction of the broker after it. */
    static void requireNone() {
        for (TransactionSynchronization callback : TransactionSynchronizationManager.getSynchronizations()) {
            if (callback instanceof ResourceHolderSynchronization<?, ?>
                    && LIBRARIES.stream().anyMatch(callback.getClass().getName()::startsWith)) {
                throw new IllegalStateException(
                        "this operation publishes in a broker transaction that commits after the fence ("
                                + callback.getClass().getSimpleName()
                                + "), so a failure would lose the records. Complete the send inside the"
                                + " operation, for example with KafkaTemplate.executeInTransaction");
            }
        }
    }
}
