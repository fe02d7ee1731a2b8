package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.spring.MessagesTest.Mail;
import io.holdfast.spring.MessagesTest.Post;
import io.holdfast.spring.UnversionedEntitiesTest.Crate;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.core.annotation.Order;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.event.TransactionalEventListener;

/** A listener starts its Saga although an earlier listener has lost its own work. */
class EarlierListenersIT extends JpaApplication {

    private static final AutoConfigurations TRANSACTIONS = AutoConfigurations.of(AopAutoConfiguration.class,
            TransactionAutoConfiguration.class);

    record Ordered(Runnable earlierListener) {}

    static class Listeners {
        private final Holdfast holdfast;

        Listeners(Holdfast holdfast) {
            this.holdfast = holdfast;
        }

        @Order(1)
        @TransactionalEventListener
        public void first(Ordered event) {
            event.earlierListener().run();
        }

        @Order(2)
        @TransactionalEventListener
        public void second(Ordered event) {
            holdfast.saga().then(holdfast.branch(Mail.class)::send, "shipped").start();
        }
    }

    @Test
    void afterAChangeOfAnEntity() {
        application(Crate.class).withConfiguration(TRANSACTIONS).withBean(Listeners.class).run(context -> {
            transaction(context).executeWithoutResult(status -> {
                Crate crate = new Crate();
                entities(context).persist(crate);
                context.publishEvent(new Ordered(() -> {
                    crate.note = "lost";
                    entities(context).merge(crate);
                }));
            });
            assertThat(post.sent.poll(30, TimeUnit.SECONDS)).isEqualTo("shipped");
        });
    }

    @Test
    void afterAnSqlErrorOnPostgres() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start()) {
            DataSource database = postgres.getPostgresDatabase();
            Banks.on(database, Listeners.class).withBean(Post.class, () -> post).withConfiguration(TRANSACTIONS)
                    .withPropertyValues("holdfast.fence.create=always").run(context -> {
                        transaction(context).executeWithoutResult(status -> context
                                .publishEvent(new Ordered(() -> new JdbcTemplate(database).execute("select 1 / 0"))));
                        assertThat(post.sent.poll(30, TimeUnit.SECONDS)).isEqualTo("shipped");
                    });
        }
    }
}
