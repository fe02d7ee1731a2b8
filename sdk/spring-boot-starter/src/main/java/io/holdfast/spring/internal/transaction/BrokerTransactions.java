package io.holdfast.spring.internal.transaction;

import io.holdfast.client.internal.propagation.CurrentScope;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.ResourceHolderSynchronization;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
/** Keeps an operation from committing before a message broker has its records. A retry would skip them. */
public final class BrokerTransactions {

    private static final List<String> LIBRARIES = List.of("org.springframework.kafka.", "org.springframework.amqp.",
            "org.springframework.jms.",
            "org.springframework.pulsar.");

    private static final ThreadLocal<@Nullable Sends> SENDS = new ThreadLocal<>();

    /** @param run see {@link CurrentScope#run} */
    private record Sends(Object run, List<Runnable> waits) {}

    private BrokerTransactions() {
    }

    /** The next commit of this thread's operation waits for a send, as does its end. */
    public static void awaitLater(Runnable await) {
        CurrentScope.checkAtEnd(await);
        Sends sends = SENDS.get();
        if (sends == null || !sends.run().equals(CurrentScope.run())) {
            sends = new Sends(CurrentScope.run(), new ArrayList<>());
            SENDS.set(sends);
        }
        sends.waits().add(await);
    }

    static void awaitSends() {
        Sends sends = SENDS.get();
        if (sends != null && !CurrentScope.isInBody()) {
            if (CurrentScope.isActive() && sends.run().equals(CurrentScope.run())) {
                sends.waits().forEach(Runnable::run);
            }
            SENDS.remove();
        }
    }

    public static IllegalStateException refusal() {
        return new IllegalStateException(
                "this operation publishes in a broker transaction that commits after the fence, so a failure would"
                        + " lose the records. Complete the send inside the operation, for example with KafkaTemplate.executeInTransaction");
    }

    /** Called before the commit of a fence. Spring would commit a transaction of the broker after it. */
    static void requireNone() {
        for (TransactionSynchronization callback : TransactionSynchronizationManager.getSynchronizations()) {
            if (callback instanceof ResourceHolderSynchronization<?, ?>
                    && LIBRARIES.stream().anyMatch(callback.getClass().getName()::startsWith)) {
                throw refusal();
            }
        }
    }
}
