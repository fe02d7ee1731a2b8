package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Messages;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Spring alone commits a transaction that a listener has marked as rollback-only, and then reports a rollback. */
class RollbackOnlyInListenersTest {

    private static void failInListener(TransactionTemplate transaction, DataSource db) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean isReadOnly) {
                assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                    Banks.move(db, "free", "spent", 3);
                    throw new IllegalStateException("no bonus");
                })).hasMessage("no bonus");
            }
        });
    }

    static class BonusBank extends Banks.Bank {
        private final TransactionTemplate transaction;

        BonusBank(DataSource db, TransactionTemplate transaction) {
            super(db);
            this.transaction = transaction;
        }

        @Override
        public void hold(int amount) {
            super.hold(amount);
            failInListener(transaction, db);
        }
    }

    @Test
    void anOperationIsRolledBack() {
        Banks.with(BonusBank.class).run(context -> {
            assertThatThrownBy(Banks.hold(context, 30)::get).hasStackTraceContaining("rollback-only");
            assertThat(Banks.account(context)).isEqualTo(Banks.UNTOUCHED);
        });
    }

    static class LateBank extends Banks.Bank {
        private final TransactionTemplate transaction;

        LateBank(DataSource db, TransactionTemplate transaction) {
            super(db);
            this.transaction = transaction;
        }

        @Override
        public void hold(int amount) {
            super.hold(amount);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCompletion() {
                    transaction.executeWithoutResult(status -> {
                        Banks.move(db, "free", "spent", 3);
                        status.setRollbackOnly();
                    });
                }
            });
        }
    }

    @Test
    void alsoIfTheMarkComesFromTheLastCallback() {
        Banks.with(LateBank.class).run(context -> {
            assertThatThrownBy(Banks.hold(context, 30)::get).hasStackTraceContaining("rollback-only");
            assertThat(Banks.account(context)).isEqualTo(Banks.UNTOUCHED);
        });
    }

    @Test
    void soIsASender() {
        Banks.with(Banks.Till.class).run(context -> {
            TransactionTemplate transaction = context.getBean(TransactionTemplate.class);
            assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                context.getBean(Messages.class).then(context.getBean(Banks.Payment.class)::pay, 30).send();
                failInListener(transaction, context.getBean("db", DataSource.class));
            })).hasMessageContaining("a listener has marked");
            assertThat(Banks.account(context)).isEqualTo(Banks.UNTOUCHED);
        });
    }

    @Test
    void aTransactionExceptionOfAListenerDoesNotCommitTheWritesOfASender() {
        Banks.with(Banks.Till.class).run(context -> {
            Messages messages = context.getBean(Messages.class);
            assertThatThrownBy(() -> context.getBean(TransactionTemplate.class).executeWithoutResult(status -> {
                Banks.move(context.getBean("db", DataSource.class), "free", "held", 5);
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean isReadOnly) {
                        throw new CannotCreateTransactionException("the pool is exhausted");
                    }
                });
                messages.then(context.getBean(Banks.Payment.class)::pay, 30).send();
            })).hasMessage("the pool is exhausted");
            assertThat(Banks.account(context)).isEqualTo(Banks.UNTOUCHED);
        });
    }
}
