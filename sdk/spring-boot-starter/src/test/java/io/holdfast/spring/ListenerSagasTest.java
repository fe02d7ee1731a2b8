package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Holdfast;
import io.holdfast.spring.MessagesTest.Mail;
import io.holdfast.spring.MessagesTest.Post;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The publisher learns of a Saga that its listener could not begin. */
class ListenerSagasTest {

    enum OwnTransaction {
        EVENT
    }

    enum ThroughService {
        EVENT
    }

    enum ReadOnly {
        EVENT
    }

    enum Suspended {
        EVENT
    }

    enum AfterOwnCommit {
        EVENT
    }

    enum BesideService {
        EVENT
    }

    static class Shipping {
        private final Holdfast holdfast;

        Shipping(Holdfast holdfast) {
            this.holdfast = holdfast;
        }

        public void ship() {
            holdfast.saga().then(holdfast.branch(Mail.class)::send, "shipped").start();
        }

        @Transactional
        public void shipInTransaction() {
            ship();
        }

        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        public void shipWithoutTransaction() {
            ship();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void prepare() {
            assertThat(TransactionSynchronizationManager.isActualTransactionActive()).isTrue();
        }
    }

    static class Listeners {
        private final Shipping shipping;

        Listeners(Shipping shipping) {
            this.shipping = shipping;
        }

        @TransactionalEventListener
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void on(OwnTransaction event) {
            shipping.ship();
        }

        @TransactionalEventListener
        @Transactional(propagation = Propagation.REQUIRES_NEW, readOnly = true)
        public void on(ReadOnly event) {
            shipping.ship();
        }

        @TransactionalEventListener
        public void on(ThroughService event) {
            shipping.shipInTransaction();
        }

        @TransactionalEventListener
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void on(Suspended event) {
            shipping.shipWithoutTransaction();
        }

        @TransactionalEventListener
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void on(AfterOwnCommit event) {
            afterCommit(shipping::ship);
        }

        @TransactionalEventListener
        public void on(BesideService event) {
            shipping.prepare();
            shipping.ship();
        }

        private static void afterCommit(Runnable callback) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    callback.run();
                }
            });
        }
    }

    private final Post post = new Post();

    private void run(Class<?> event, Consumer<Runnable> test) {
        Banks.with(Shipping.class, Listeners.class).withBean(Post.class, () -> post)
                .withConfiguration(
                        AutoConfigurations.of(AopAutoConfiguration.class, TransactionAutoConfiguration.class))
                .run(context -> test.accept(() -> context.getBean(TransactionTemplate.class)
                        .executeWithoutResult(status -> context.publishEvent(event.getEnumConstants()[0]))));
    }

    @ParameterizedTest
    @ValueSource(classes = {OwnTransaction.class, ThroughService.class, ReadOnly.class})
    void aSagaInATransactionalMethodFailsThePublisher(Class<?> event) {
        run(event, publish -> assertThatThrownBy(publish::run).hasMessageContaining("[holdfast T17]"));
    }

    @ParameterizedTest
    @ValueSource(classes = {Suspended.class, AfterOwnCommit.class, BesideService.class})
    void aSagaOutsideSuchAMethodBegins(Class<?> event) {
        run(event, publish -> {
            publish.run();
            Eventually.holds("the action", () -> post.sent.contains("shipped"));
        });
    }
}
