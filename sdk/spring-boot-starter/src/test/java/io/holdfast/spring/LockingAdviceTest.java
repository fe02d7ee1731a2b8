package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.annotation.Order;

/** The lock of an aspect ends before the fence commits, unless the aspect stands outside the fence. */
class LockingAdviceTest {

    private static final String SERVICE = "execution(* debit(..))";
    private static final String OPERATION = "execution(* pay(..))";

    static class Accounts {
        private final DataSource db;

        Accounts(DataSource db) {
            this.db = db;
        }

        public void debit(int amount) {
            if (Banks.account(db).equals(Banks.UNTOUCHED)) {
                Banks.move(db, "free", "spent", amount);
            }
        }
    }

    static class ThinAction extends Banks.Till {
        private final Accounts accounts;

        ThinAction(DataSource db, Accounts accounts) {
            super(db);
            this.accounts = accounts;
        }

        @Override
        public void pay(int amount) {
            accounts.debit(amount);
        }
    }

    @Aspect
    @Order(0)
    static class OnTheService {
        @Around(SERVICE)
        public synchronized Object around(ProceedingJoinPoint call) throws Throwable {
            return call.proceed();
        }
    }

    @Aspect
    static class DistributedLockWithoutOrder {
        @Around(OPERATION)
        public Object around(ProceedingJoinPoint call) throws Throwable {
            return call.proceed();
        }
    }

    @Aspect
    @Order(0)
    static class OutsideTheFence {
        @Around(OPERATION)
        public synchronized Object around(ProceedingJoinPoint call) throws Throwable {
            return call.proceed();
        }
    }

    @Aspect
    static class Counting {
        private final AtomicInteger calls = new AtomicInteger();

        @Around(SERVICE)
        public Object around(ProceedingJoinPoint call) throws Throwable {
            synchronized (this) {
                calls.incrementAndGet();
            }
            return call.proceed();
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {OnTheService.class, DistributedLockWithoutOrder.class})
    void aLockInsideTheFenceIsRefused(Class<?> aspect) {
        Banks.with(Accounts.class, ThinAction.class, aspect)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("[holdfast P13]"));
    }

    @ParameterizedTest
    @ValueSource(classes = {OutsideTheFence.class, Counting.class})
    void otherAspectsAreAccepted(Class<?> aspect) {
        Banks.with(Accounts.class, ThinAction.class, aspect).run(context -> assertThat(context).hasNotFailed());
    }
}
