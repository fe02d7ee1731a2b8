package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Workflow;
import io.holdfast.spring.Banks.Till;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Start-up refuses a read and a write whose only protection ends before the fence commits. */
class ReleasedLocksTest {

    abstract static class Base extends Till {
        final Lock lock = new ReentrantLock();

        Base(DataSource db) {
            super(db);
        }

        void payIfUntouched(int amount) {
            if (Banks.account(db).equals(Banks.UNTOUCHED)) {
                Banks.move(db, "free", "spent", amount);
            }
        }

        void withLock(Runnable work) {
            lock.lock();
            try {
                work.run();
            } finally {
                lock.unlock();
            }
        }
    }

    static class SynchronizedMethod extends Base {
        SynchronizedMethod(DataSource db) {
            super(db);
        }

        @Override
        public synchronized void pay(int amount) {
            payIfUntouched(amount);
        }
    }

    static class SynchronizedBlock extends Base {
        SynchronizedBlock(DataSource db) {
            super(db);
        }

        @Override
        public void refund(int amount) {
            synchronized (this) {
                payIfUntouched(-amount);
            }
        }
    }

    static class LockingHelper extends Base {
        LockingHelper(DataSource db) {
            super(db);
        }

        @Override
        public void pay(int amount) {
            withLock(() -> payIfUntouched(amount));
        }
    }

    static class HarmlessLocks extends Base {
        HarmlessLocks(DataSource db) {
            super(db);
        }

        @Override
        public void pay(int amount) {
            synchronized (this) {
                Banks.account(db);
            }
            payIfUntouched(amount);
        }

        @Override
        public synchronized void refund(int amount) {
            Banks.move(db, "spent", "free", amount);
        }
    }

    static class LockAroundAStep extends Base {
        LockAroundAStep(DataSource db) {
            super(db);
        }

        @Override
        public synchronized void pay(int amount) {
            Workflow.step("pay", () -> payIfUntouched(amount));
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {SynchronizedMethod.class, SynchronizedBlock.class, LockingHelper.class})
    void aReadAndAWriteUnderALockAreRefused(Class<?> participant) {
        Banks.with(participant)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("[holdfast P13]"));
        Banks.with(participant).withPropertyValues("holdfast.checks=P13")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void otherLocksAreAccepted() {
        Banks.with(HarmlessLocks.class).run(context -> assertThat(context).hasNotFailed());
        Banks.with(LockAroundAStep.class).withPropertyValues("holdfast.branches.payment.fence=steps")
                .run(context -> assertThat(context).hasNotFailed());
    }
}
