package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.client.Workflow;
import io.holdfast.client.link.Answer;
import java.sql.Connection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** A service joins the transaction of a fence, which needs at least the isolation that the service declares. */
class CalledIsolationTest {

    static class Ledger {
        private final List<Integer> levels = new CopyOnWriteArrayList<>();
        private final JdbcTemplate db;

        Ledger(DataSource db) {
            this.db = new JdbcTemplate(db);
        }

        @Transactional(isolation = Isolation.REPEATABLE_READ)
        public void book() {
            levels.add(db.<Integer>execute(Connection::getTransactionIsolation));
        }

        public List<Integer> levels() {
            return levels;
        }
    }

    static class ThinAction extends Banks.Till {
        final Ledger ledger;

        ThinAction(DataSource db, Ledger ledger) {
            super(db);
            this.ledger = ledger;
        }

        @Override
        public void pay(int amount) {
            ledger.book();
        }
    }

    static class ThinWorkflow extends ThinAction {
        ThinWorkflow(DataSource db, Ledger ledger) {
            super(db, ledger);
        }

        @Override
        public void pay(int amount) {
            Workflow.step("book", ledger::book);
        }
    }

    static class ThroughAnEvent extends Banks.Till {
        private final ApplicationEventPublisher events;

        ThroughAnEvent(DataSource db, ApplicationEventPublisher events) {
            super(db);
            this.events = events;
        }

        @Override
        public void pay(int amount) {
            events.publishEvent(amount);
        }
    }

    static class WithATemplate extends Banks.Till {
        private final TransactionTemplate serializable;

        WithATemplate(DataSource db, PlatformTransactionManager manager) {
            super(db);
            serializable = new TransactionTemplate(manager);
            serializable.setIsolationLevel(Connection.TRANSACTION_SERIALIZABLE);
        }

        @Override
        public void pay(int amount) {
            serializable.executeWithoutResult(
                    status -> assertThat(new JdbcTemplate(db).<Integer>execute(Connection::getTransactionIsolation))
                            .isEqualTo(Connection.TRANSACTION_SERIALIZABLE));
        }
    }

    @Test
    void aMethodThatStartUpDoesNotFindIsRefused() {
        Banks.with(Ledger.class, ThroughAnEvent.class).run(context -> {
            Ledger ledger = context.getBean(Ledger.class);
            context.addApplicationListener(ApplicationListener.forPayload(amount -> ledger.book()));
            assertThat(Banks.deliverPayment(context, 30)).asString().contains("stricter isolation");
        });
    }

    @Test
    void aTemplateCountsToo() {
        Banks.with(WithATemplate.class)
                .run(context -> assertThat(Banks.deliverPayment(context, 30)).isInstanceOf(Answer.Done.class));
    }

    @ParameterizedTest
    @CsvSource({"local, READ_COMMITTED, REPEATABLE_READ", "steps, READ_COMMITTED, REPEATABLE_READ",
            "local, SERIALIZABLE, SERIALIZABLE"})
    void theStricterLevelApplies(String fence, Isolation ofPool, Isolation expected) {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(Banks.database());
            pool.setTransactionIsolation("TRANSACTION_" + ofPool);
            Banks.on(pool, Ledger.class, fence.equals("steps") ? ThinWorkflow.class : ThinAction.class)
                    .withPropertyValues("holdfast.branches.payment.fence=" + fence).run(context -> {
                        Banks.pay(context, 30).get();
                        assertThat(context.getBean(Ledger.class).levels()).containsExactly(expected.value());
                    });
        }
    }
}
