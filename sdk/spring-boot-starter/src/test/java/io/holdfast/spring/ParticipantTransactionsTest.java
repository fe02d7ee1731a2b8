package io.holdfast.spring;

import static io.holdfast.spring.Banks.PAID;
import static io.holdfast.spring.Banks.UNTOUCHED;
import static io.holdfast.spring.Banks.account;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.Operation;
import io.holdfast.api.RejectedException;
import io.holdfast.client.Outcome;
import io.holdfast.client.Workflow;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.payload.Payloads;
import io.holdfast.spring.Banks.Bank;
import io.holdfast.spring.Banks.Till;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The transaction of a fence has the {@code @Transactional} attributes of the operation. */
class ParticipantTransactionsTest {

    /** The amount chooses what the Try does after it has written. */
    static class Declares extends Bank {
        static final int ROLLS_BACK = 1;
        static final int WRITES_SEPARATELY = 2;

        private final PlatformTransactionManager transactions;
        private final List<Integer> seen = new ArrayList<>();

        Declares(DataSource db, PlatformTransactionManager transactions) {
            super(db);
            this.transactions = transactions;
        }

        List<Integer> seen() {
            return seen;
        }

        @Override
        @Transactional(isolation = Isolation.SERIALIZABLE, timeout = 2, propagation = Propagation.NESTED)
        public void hold(int amount) {
            if (amount == WRITES_SEPARATELY) {
                TransactionTemplate separate = new TransactionTemplate(transactions);
                separate.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
                separate.executeWithoutResult(status -> Banks.move(db, "free", "spent", 1));
            }
            seen.add(new JdbcTemplate(db).execute(Connection::getTransactionIsolation));
            seen.add(((ConnectionHolder) Objects.requireNonNull(TransactionSynchronizationManager.getResource(db)))
                    .getTimeToLiveInSeconds());
            super.hold(amount);
            if (amount == ROLLS_BACK) {
                TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            }
        }
    }

    @Test
    void isolationAndTimeoutApply() {
        Banks.with(Declares.class).run(context -> {
            Banks.hold(context, 30).get();
            List<Integer> seen = context.getBean(Declares.class).seen();
            assertThat(seen.get(0)).isEqualTo(Connection.TRANSACTION_SERIALIZABLE);
            assertThat(seen.get(1)).isLessThanOrEqualTo(2);

            assertThatThrownBy(Banks.hold(context, Declares.ROLLS_BACK)::get).hasStackTraceContaining("rollback-only");
            assertThatThrownBy(Banks.hold(context, Declares.WRITES_SEPARATELY)::get)
                    .hasStackTraceContaining("second read-write transaction");
            assertThat(account(context)).isEqualTo(PAID);
        });
    }

    static class CallsARollingBackService extends Banks.Bank {
        private final TransactionTemplate service;

        CallsARollingBackService(DataSource db, TransactionTemplate service) {
            super(db);
            this.service = service;
        }

        @Override
        public void hold(int amount) {
            service.executeWithoutResult(status -> {
                super.hold(amount);
                status.setRollbackOnly();
            });
        }
    }

    @Test
    void aRollbackOfACalledServiceIsAFailureUnderTheFenceIntent() {
        var application = Banks.with(CallsARollingBackService.class)
                .withPropertyValues("holdfast.branches.money.fence=intent");
        application.run(
                context -> assertThatThrownBy(Banks.hold(context, 30)::get).hasStackTraceContaining("[holdfast P16]"));
        application.withPropertyValues("holdfast.checks=P16").run(
                context -> assertThat(Banks.hold(context, 30)).isInstanceOf(Outcome.Confirmed.class));
    }

    static class WritesWithoutATransaction extends Banks.Bank {
        private final JdbcTemplate template;

        WritesWithoutATransaction(DataSource db) {
            super(db);
            template = new JdbcTemplate(db);
        }

        @Override
        public void hold(int amount) {
            template.update("update account set held = ?", amount);
        }
    }

    @Test
    void aWriteThatNothingCommitsIsAFailureUnderTheFenceIntent() {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(Banks.database());
            pool.setAutoCommit(false);
            Banks.on(pool, WritesWithoutATransaction.class).withPropertyValues("holdfast.branches.money.fence=intent")
                    .run(context -> assertThatThrownBy(Banks.hold(context, 30)::get)
                            .hasStackTraceContaining("auto-commit off"));
        }
    }

    @Test
    void aRollbackIsAFailureWithoutAFenceToo() {
        Banks.with(Declares.class).withPropertyValues("holdfast.branches.money.fence=none")
                .run(context -> assertThatThrownBy(Banks.hold(context, Declares.ROLLS_BACK)::get)
                        .hasStackTraceContaining("rollback-only"));
    }

    @Transactional(readOnly = true)
    static class ReadOnly extends Bank {
        ReadOnly(DataSource db) {
            super(db);
        }

        @Override
        public void hold(int amount) {
            if (amount > 1 || !account(db).equals(UNTOUCHED)) {
                super.hold(amount);
            }
        }

        @Override
        public void take(int amount) {
        }
    }

    @Test
    void aReadOnlyTryCannotWrite() {
        Banks.with(ReadOnly.class).run(context -> {
            Banks.hold(context, 1).get();
            assertThatThrownBy(Banks.hold(context, 30)::get).hasStackTraceContaining("readOnly = true");
            assertThat(account(context)).isEqualTo(UNTOUCHED);
        });
    }

    static class FailsAfterCommit extends Till {
        FailsAfterCommit(DataSource db) {
            super(db);
        }

        @Override
        public void pay(int amount) {
            super.pay(amount);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    throw new RejectedException("too late");
                }
            });
        }
    }

    @Test
    void aCallbackAfterTheCommitCannotRejectTheOperation() {
        Banks.with(FailsAfterCommit.class).run(context -> {
            Banks.pay(context, 30).get();
            assertThat(account(context)).isEqualTo(PAID);
        });
    }

    static class NamesOtherManager extends Bank {
        NamesOtherManager(DataSource db) {
            super(db);
        }

        @Override
        @Transactional("other")
        public void take(int amount) {
            super.take(amount);
        }
    }

    @Test
    void aManagerOfAnotherDatabaseIsRefusedBeforeTheTry() {
        // Its Cancel fails too.
        Banks.with(NamesOtherManager.class).withPropertyValues("holdfast.wait=100ms")
                .withBean("other", PlatformTransactionManager.class,
                        () -> new DataSourceTransactionManager(Banks.database()))
                .run(context -> {
                    assertThatThrownBy(Banks.hold(context, 30)::get)
                            .hasStackTraceContaining("does not manage the fence's database");
                    assertThat(account(context)).isEqualTo(UNTOUCHED);
                });
    }

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    @Retention(RetentionPolicy.RUNTIME)
    @interface Separately {
    }

    static class CommitsSeparately extends Bank {
        CommitsSeparately(DataSource db) {
            super(db);
        }

        @Override
        @Separately
        public void hold(int amount) {
        }
    }

    static class KeepsFailures extends Bank {
        KeepsFailures(DataSource db) {
            super(db);
        }

        @Override
        @Transactional(noRollbackFor = RejectedException.class)
        public void hold(int amount) {
        }
    }

    static class Audit {
        @Separately
        void log() {
        }
    }

    static class Audited extends Bank {
        private final Audit audit;

        Audited(DataSource db, Audit audit) {
            super(db);
            this.audit = audit;
        }

        @Override
        public void hold(int amount) {
            audit.log();
            super.hold(amount);
        }
    }

    @Test
    void writesThatWouldOutliveARollbackAreRefused() {
        Map.of(CommitsSeparately.class, "hold uses propagation", KeepsFailures.class, "hold has noRollbackFor",
                Audited.class, "Audit.log, which uses propagation")
                .forEach((participant, message) -> Banks.with(Audit.class, participant)
                        .run(context -> assertThat(context).getFailure().hasStackTraceContaining(message)));
        Banks.with(Audit.class, Audited.class).withPropertyValues("holdfast.branches.money.fence=local")
                .run(context -> assertThat(Banks.hold(context, 30)).isInstanceOf(Outcome.Confirmed.class));
    }

    static class IgnoresADeadlock extends Bank {
        IgnoresADeadlock(DataSource db) {
            super(db);
        }

        @Override
        @Transactional
        public void hold(int amount) {
            super.hold(amount);
            assertThatThrownBy(() -> new JdbcTemplate(db).execute("call signal('40001', 'deadlock')"))
                    .hasStackTraceContaining("deadlock");
        }

        @Override
        public void release(int amount) {
        }
    }

    @Test
    void aTransactionUnderTheIntentFenceFailsAfterACaughtDeadlock() {
        Banks.with(IgnoresADeadlock.class).withPropertyValues("holdfast.branches.money.fence=intent").run(context -> {
            assertThatThrownBy(Banks.hold(context, 30)::get).hasStackTraceContaining("cannot commit");
            assertThat(account(context)).isEqualTo(UNTOUCHED);
        });
    }

    static class AuditedWorkflow extends Till {
        private final TransactionTemplate separate;

        AuditedWorkflow(DataSource db, PlatformTransactionManager transactions) {
            super(db);
            separate = new TransactionTemplate(transactions);
            separate.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        }

        @Override
        public void pay(int amount) {
            Workflow.step("pay", () -> separate.executeWithoutResult(status -> super.pay(amount)));
        }
    }

    @Test
    void aStepCannotBeginASecondWritingTransactionUnlessTheCheckIsOff() {
        var application = Banks.with(AuditedWorkflow.class)
                .withPropertyValues("holdfast.branches.payment.fence=steps");
        application.run(context -> {
            BranchRequest action = new BranchRequest("order", "payment.1", Operation.ACTION, "branch:payment",
                    Payloads.write(30), Duration.ofSeconds(20));
            assertThat(Objects.requireNonNull(context.getBean(ClientRuntime.class).participant("payment")).call(action))
                    .asString().contains("second read-write transaction", "P03");
            assertThat(account(context)).isEqualTo(UNTOUCHED);
        });
        application.withPropertyValues("holdfast.checks=P03").run(context -> {
            Banks.pay(context, 30).get();
            assertThat(account(context)).isEqualTo(PAID);
        });
    }
}
