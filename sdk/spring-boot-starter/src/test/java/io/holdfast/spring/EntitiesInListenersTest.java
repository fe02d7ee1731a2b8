package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.api.Operation;
import io.holdfast.client.Holdfast;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.spring.MessagePhasesTest.Sender;
import io.holdfast.spring.internal.jpa.EntitiesWithoutTransaction;
import io.holdfast.spring.internal.jpa.LoadedEntity;
import io.holdfast.spring.internal.transaction.TransactionalEvents;
import io.holdfast.spring.internal.transaction.TransactionalListeners;
import jakarta.persistence.EntityManagerFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Listeners that change entities after their transaction has ended. */
class EntitiesInListenersTest extends JpaApplication {

    @Test
    void aListenerOfAnOperationCannotSaveInItsEndedTransaction() {
        application(Voucher.class).run(context -> {
            CompletableFuture<Throwable> refusal = new CompletableFuture<>();
            code = () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    refusal.complete(catchThrowable(() -> entities(context).merge(new Voucher())));
                }
            });

            assertThat(deliver(context, Operation.ACTION)).isInstanceOf(Answer.Done.class);
            assertThat(refusal.join()).hasMessageContaining("REQUIRES_NEW");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aListenerCannotBothSendAndSaveInTheEndedTransaction(boolean savesFirst) {
        application(Voucher.class).run(context -> {
            Runnable save = () -> entities(context).merge(new Voucher());
            Runnable send = () -> context.getBean(Sender.class).send("billed");
            CompletableFuture<Void> listener = new CompletableFuture<>();
            transaction(context).executeWithoutResult(status -> TransactionSynchronizationManager
                    .registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCompletion(int status) {
                            (savesFirst ? save : send).run();
                            listener.completeExceptionally(catchThrowable((savesFirst ? send : save)::run));
                        }
                    }));
            assertThatThrownBy(() -> listener.getNow(null))
                    .hasMessageContaining("changes an entity after its JPA transaction has ended");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"message", "message after an addition", "message after an amount", "started Saga",
            "awaited Saga"})
    void norChangeAnEntityOfThatTransactionAndHaveAnEffectElsewhere(String effect) {
        application(Voucher.class).run(context -> {
            List<Throwable> refusals = new ArrayList<>();
            transaction(context).executeWithoutResult(status -> {
                Voucher voucher = entities(context).merge(new Voucher());
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        if (effect.endsWith("addition")) {
                            voucher.history.add("billed");
                        } else if (effect.endsWith("amount")) {
                            voucher.amount.cents = 10;
                        } else {
                            voucher.status = "billed";
                        }
                        Holdfast holdfast = context.getBean(Holdfast.class);
                        refusals.add(catchThrowable(switch (effect) {
                            case "started Saga" -> holdfast.saga().then(holdfast.branch(Job.class)::start, 1)::start;
                            case "awaited Saga" -> () -> runJob(context);
                            default -> () -> context.getBean(Sender.class).send("billed");
                        }));
                    }
                });
            });
            assertThat(refusals.get(0)).hasMessageContaining("changes an entity after its JPA transaction has ended");
        });
    }

    static class Billing {
        Runnable send = Thread::onSpinWait;

        @TransactionalEventListener
        public void bill(Voucher voucher) {
            send.run();
            voucher.status = "billed";
        }
    }

    @Test
    void aChangeAfterTheMessageFailsTheListener() {
        application(Voucher.class).run(context -> {
            context.getBeanFactory().registerSingleton("billing", new Billing());
            context.getBean(Billing.class).send = () -> context.getBean(Sender.class).send("billed");
            var listener = (TransactionalApplicationListener<?>) new TransactionalListeners.Factory()
                    .createApplicationListener("billing", Billing.class,
                            Billing.class.getMethod("bill", Voucher.class));
            new DirectFieldAccessor(listener).setPropertyValue("applicationContext", context);
            List<Throwable> failures = new ArrayList<>();
            listener.addCallback(new TransactionalApplicationListener.SynchronizationCallback() {
                @Override
                public void postProcessEvent(ApplicationEvent event, @Nullable Throwable failure) {
                    failures.add(Objects.requireNonNull(failure));
                }
            });
            context.getSourceApplicationContext().addApplicationListener(listener);
            transaction(context)
                    .executeWithoutResult(status -> context.publishEvent(entities(context).merge(new Voucher())));
            assertThat(failures.get(0)).hasMessageContaining("changes an entity after its JPA transaction has ended");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangeOfAListenerAfterAGlobalTransactionIsFound(boolean isLoadedByRequest) {
        application(Voucher.class).run(context -> {
            transaction(context).executeWithoutResult(status -> entities(context).persist(new Voucher()));
            if (isLoadedByRequest) {
                EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
                TransactionSynchronizationManager.bindResource(factory,
                        new EntityManagerHolder(factory.createEntityManager()));
                entities(context).find(Voucher.class, 1L);
            }
            List<LoadedEntity> watched = new ArrayList<>();
            TransactionalApplicationListener<PayloadApplicationEvent<String>> listener = TransactionalApplicationListener
                    .forPayload(status -> {
                        entities(context).find(Voucher.class, 1L).status = status;
                        watched.addAll(
                                Objects.requireNonNull(EntitiesWithoutTransaction.OF_OPERATION.current()).values());
                    });
            context.getBean(Holdfast.class).tcc()
                    .run(() -> TransactionalEvents.defer(listener, new PayloadApplicationEvent<>(this, "paid"))).get();
            assertThat(watched.get(0).lostAttribute()).asString().contains("Voucher.status");
        });
    }
}
