package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Client;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Incoming;
import io.holdfast.client.Outcome;
import io.holdfast.client.Outgoing;
import io.holdfast.spring.MessagesTest.Mail;
import io.holdfast.spring.MessagesTest.Post;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.event.TransactionalEventListenerFactory;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Transactional listeners follow a global transaction, and can begin one after a database commit. */
class TransactionalEventsTest {

    record Ordered(String seat) {}

    record Saved(Runnable next) {}

    static class Listeners {
        final List<String> calls = new CopyOnWriteArrayList<>();

        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        void before(Ordered event) {
            if (event.seat().equals("taken")) {
                throw new IllegalArgumentException("taken");
            }
            calls.add("before");
        }

        @TransactionalEventListener
        void committed(Ordered event) {
            calls.add("committed");
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
        void rolledBack(Ordered event) {
            calls.add("rolled back");
        }

        @TransactionalEventListener(fallbackExecution = true)
        void atOnce(Ordered event) {
            calls.add("at once");
        }

        @TransactionalEventListener
        void saved(Saved event) {
            event.next().run();
        }
    }

    private final DataSource database = Databases.fresh();
    private final Listeners listeners = new Listeners();
    private final Post post = new Post();

    private ApplicationContextRunner application() {
        return Applications.with(HoldfastAutoConfiguration.class).withPropertyValues("holdfast.server=embedded")
                .withBean(DataSource.class, () -> database).withBean(Warehouse.class).withBean(Post.class, () -> post)
                .withBean(TransactionalEventListenerFactory.class).withBean(Listeners.class, () -> listeners);
    }

    private static Outcome<Void> order(ApplicationContext context, String seat, String item) {
        return context.getBean(Holdfast.class).tcc().waitUpTo(Duration.ofSeconds(30)).run(() -> {
            context.publishEvent(new Ordered(seat));
            context.getBean(Stock.class).reserve(item);
        });
    }

    @Test
    void theListenersOfABodyFollowItsOutcome() {
        application().run(context -> {
            order(context, "a", "tea").get();
            assertThat(listeners.calls).containsExactly("at once", "before", "committed");

            listeners.calls.clear();
            assertThat(order(context, "a", "caviar")).isInstanceOf(Outcome.Cancelled.class);
            assertThat(listeners.calls).containsExactly("at once", "rolled back");

            listeners.calls.clear();
            assertThatThrownBy(order(context, "taken", "tea")::get).hasMessage("taken");
            assertThat(listeners.calls).containsExactly("at once", "rolled back");
        });
    }

    @Test
    void aMethodThatHasJoinedAnotherServiceCannotHaveListeners() {
        application().run(context -> context.getBean(Holdfast.class).tcc().run(() -> {
            String header = Objects.requireNonNull(Outgoing.begin()).header();
            Incoming.of(context.getBean(Client.class), header)
                    .handle(() -> assertThatThrownBy(order(context, "a", "tea")::get)
                            .hasMessageContaining("would never run"));
        }));
    }

    @Test
    void aListenerBeginsTransactionsAfterTheCommit() {
        application().run(context -> {
            Holdfast holdfast = context.getBean(Holdfast.class);
            new TransactionTemplate(new DataSourceTransactionManager(database)).executeWithoutResult(status -> {
                context.publishEvent(
                        new Saved(() -> holdfast.saga().then(holdfast.branch(Mail.class)::send, "hello").start()));
                context.publishEvent(new Saved(() -> order(context, "a", "tea").get()));
                context.publishEvent(new Saved(() -> order(context, "b", "tea").get()));
            });
            assertThat(post.sent.poll(30, TimeUnit.SECONDS)).isEqualTo("hello");
            assertThat(new JdbcTemplate(database).queryForObject("select free || ' ' || held from stock", String.class))
                    .isEqualTo("3 0");
            assertThat(TransactionSynchronizationManager.isActualTransactionActive()).isFalse();
        });
    }
}
