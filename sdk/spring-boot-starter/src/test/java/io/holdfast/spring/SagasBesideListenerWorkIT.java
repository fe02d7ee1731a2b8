package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.spring.MessagesTest.Mail;
import io.holdfast.spring.MessagesTest.Post;
import io.holdfast.spring.UnversionedEntitiesTest.Crate;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.core.annotation.Order;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.event.TransactionalEventListener;

/** A listener starts its Saga between its own writes, and although an earlier listener has lost its work. */
class SagasBesideListenerWorkIT extends JpaApplication {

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
    void anEarlierListenerHasChangedAnEntity() {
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
    void aListenerWritesBeforeAndAfterItsSaga() {
        DataSource database = Banks.database();
        Banks.on(database, Listeners.class, Banks.Till.class).withBean(Post.class, () -> post).run(context -> {
            transaction(context).executeWithoutResult(status -> context.publishEvent(new Ordered(() -> {
                Banks.move(database, "free", "held", 1);
                context.getBean(Holdfast.class).saga().then(context.getBean(Banks.Payment.class)::pay, 30).start();
                Banks.move(database, "free", "held", 2);
            })));

            Eventually.holds("both writes and the action", () -> Banks.account(database).equals("67/3/30"));
        });
    }

    @Test
    void anEarlierListenerHasHadAnSqlErrorOnPostgres() throws Exception {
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

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void withoutAutoCommitAJoinedMethodKeepsItsWriteAndItsSagaOnlyIfItSucceeds(boolean succeeds) {
        pool.setAutoCommit(false);
        application(Crate.class).withConfiguration(TRANSACTIONS).withBean(Listeners.class).run(context -> {
            JdbcTemplate sql = new JdbcTemplate(pool);
            sql.execute("create table shipment (id int)");
            Holdfast holdfast = context.getBean(Holdfast.class);
            transaction(context).executeWithoutResult(status -> context.publishEvent(new Ordered(
                    () -> transaction(context).executeWithoutResult(joined -> {
                        sql.update("insert into shipment values (1)");
                        holdfast.saga().then(holdfast.branch(Mail.class)::send, "booked").start();
                        if (!succeeds) {
                            joined.setRollbackOnly();
                        }
                    }))));

            assertThat(sql.queryForList("select id from shipment")).hasSize(succeeds ? 1 : 0);
            Set<String> expected = succeeds ? Set.of("booked", "shipped") : Set.of("shipped");
            Eventually.holds("the actions " + expected, () -> Set.copyOf(post.sent).equals(expected));
        });
    }
}
