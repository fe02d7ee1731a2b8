package io.holdfast.spring;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Compensate;
import io.holdfast.api.Confirm;
import io.holdfast.api.Operation;
import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.payload.Payloads;
import jakarta.validation.constraints.Positive;
import java.time.Duration;
import java.util.Objects;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Applications with an account of 100 and a branch on it. */
final class Banks {

    static final String UNTOUCHED = "100/0/0";
    static final String PAID = "70/0/30";

    @Branch("money")
    interface Money {
        @Try
        void hold(@Positive int amount);

        @Confirm
        void take(int amount);

        @Cancel
        void release(int amount);
    }

    @Branch("payment")
    interface Payment {
        @Action
        void pay(@Positive int amount);

        @Compensate
        void refund(int amount);
    }

    static class Bank implements Money {
        final DataSource db;

        Bank(DataSource db) {
            this.db = db;
        }

        @Override
        public void hold(int amount) {
            move(db, "free", "held", amount);
        }

        @Override
        public void take(int amount) {
            move(db, "held", "spent", amount);
        }

        @Override
        public void release(int amount) {
            move(db, "held", "free", amount);
        }
    }

    static class Till implements Payment {
        final DataSource db;

        Till(DataSource db) {
            this.db = db;
        }

        @Override
        public void pay(int amount) {
            move(db, "free", "spent", amount);
        }

        @Override
        public void refund(int amount) {
            move(db, "spent", "free", amount);
        }
    }

    private Banks() {
    }

    static ApplicationContextRunner with(Class<?>... beans) {
        return on(database(), beans);
    }

    static ApplicationContextRunner on(DataSource database, Class<?>... beans) {
        return Applications
                .with(HoldfastAutoConfiguration.class, AopAutoConfiguration.class, TransactionAutoConfiguration.class,
                        DataSourceTransactionManagerAutoConfiguration.class)
                .withPropertyValues("holdfast.server=embedded", "holdfast.wait=30s")
                .withBean("db", DataSource.class, () -> database).withUserConfiguration(beans);
    }

    static ApplicationContextRunner withWorkflow(DataSource database) {
        return on(database).withPropertyValues("holdfast.branches.payment.fence=steps");
    }

    static DataSource database() {
        DataSource database = Databases.fresh();
        new JdbcTemplate(database)
                .execute(
                        "create table account (free int, held int, spent int); insert into account values (100, 0, 0)");
        return database;
    }

    static void move(DataSource db, String from, String to, int amount) {
        new JdbcTemplate(db).update("update account set " + from + " = " + from + " - ?, " + to + " = " + to + " + ?",
                amount, amount);
    }

    static String account(DataSource db) {
        return String.valueOf(new JdbcTemplate(db)
                .queryForObject("select free || '/' || held || '/' || spent from account", String.class));
    }

    static String account(ApplicationContext context) {
        return account(context.getBean("db", DataSource.class));
    }

    static Outcome<Void> hold(ApplicationContext context, int amount) {
        return context.getBean(Holdfast.class).tcc().and(context.getBean(Money.class)::hold, amount).run();
    }

    static Outcome<Void> pay(ApplicationContext context, int amount) {
        return context.getBean(Holdfast.class).saga().deadline(Duration.ofMinutes(1))
                .then(context.getBean(Payment.class)::pay, amount).run();
    }

    /** One delivery of the action, always of the same transaction. */
    static Answer deliverPayment(ApplicationContext context, int amount) {
        return deliver(context, Operation.ACTION, amount);
    }

    static Answer deliver(ApplicationContext context, Operation operation, int amount) {
        return Objects.requireNonNull(context.getBean(ClientRuntime.class).participant("payment"))
                .call(new BranchRequest(
                        "order", "payment.1", operation, "branch:payment", Payloads.write(amount),
                        Duration.ofSeconds(20)));
    }
}
