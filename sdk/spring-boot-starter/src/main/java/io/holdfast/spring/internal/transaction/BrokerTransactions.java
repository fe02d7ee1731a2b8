package io.holdfast.spring.internal.transaction;

import java.util.List;
import org.springframework.transaction.support.ResourceHolderSynchronization;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
/** Spring commits the transaction of a message broker after the database's. If that failed, the fence would skip every retry. */
final class BrokerTransactions {

    private static final List<String> LIBRARIES = List.of("org.springframework.kafka.", "org.springframework.amqp.",
            "org.springframework.jms.",
            "org.springframework.pulsar.");

    private BrokerTransactions() {
    }

    /** Called before the commit of a fence. */
    static void requireNone() {
        for (TransactionSynchronization callback : TransactionSynchronizationManager.getSynchronizations()) {
            if (callback instanceof ResourceHolderSynchronization<?, ?>
                    && LIBRARIES.stream().anyMatch(callback.getClass().getName()::startsWith)) {
                throw new IllegalStateException(
                        "this operation publishes in a broker transaction that commits after the fence ("
                                + callback.getClass().getSimpleName()
                                + "), so a failure would lose the records. Complete the send inside the"
                                + " operation, for example with KafkaTemplate.executeInTransaction, or use the intent fence");
            }
        }
    }
}
