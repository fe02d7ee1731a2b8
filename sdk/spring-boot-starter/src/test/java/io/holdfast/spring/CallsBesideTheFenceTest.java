package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.api.Operation;
import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.propagation.CallerState;
import jakarta.persistence.EntityManager;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** An operation that is not transactional itself has calls that run on another connection, or after the commit of its fence. */
class CallsBesideTheFenceTest extends JpaApplication {

    static class Service {
        @Transactional
        public void write(Runnable code) {
            code.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW, readOnly = true)
        public int readInNewTransaction(IntSupplier query) {
            return query.getAsInt();
        }

        @Transactional(propagation = Propagation.NOT_SUPPORTED, readOnly = true)
        public int readWithoutTransaction(IntSupplier query) {
            return query.getAsInt();
        }

        @TransactionalEventListener(fallbackExecution = true)
        public void on(Runnable code) {
            code.run();
        }
    }

    private record Calls(Service service, EntityManager entities, JdbcTemplate sql, ApplicationEventPublisher events) {
        void credit(int cents) {
            service.write(() -> entities.find(Voucher.class, 1L).amount.cents += cents);
        }

        int queryWithSql() {
            return sql.queryForList("select cents from Voucher", Integer.class).get(0);
        }

        int queryWithJpa() {
            return entities.createQuery("select amount.cents from Voucher", Integer.class).getSingleResult();
        }
    }

    private interface Program {
        void run(Calls calls);
    }

    private void check(String response, int balance, Program program) {
        application(Voucher.class).withUserConfiguration(EntitiesBetweenCallsTest.Advice.class).withBean(Service.class)
                .withBean(JdbcTemplate.class, () -> new JdbcTemplate(pool)).run(context -> {
                    Calls calls = new Calls(context.getBean(Service.class), entities(context),
                            context.getBean(JdbcTemplate.class), context);
                    calls.service.write(() -> calls.entities.persist(new Voucher()));
                    code = () -> program.run(calls);
                    assertThat(deliver(context, Operation.ACTION)).asString().contains(response);
                    assertThat(calls.queryWithSql()).isEqualTo(balance);
                });
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aReadThatWouldMissAnEarlierCallFailsTheOperation(boolean hasTransaction, boolean usesJpa) {
        check("reads voucher on another connection", 0, calls -> {
            IntSupplier query = usesJpa ? calls::queryWithJpa : calls::queryWithSql;
            calls.credit(30);
            assertThat(catchThrowable(() -> assertThat(hasTransaction
                    ? calls.service.readInNewTransaction(query)
                    : calls.service.readWithoutTransaction(query)).isZero()))
                    .hasMessageContaining("another connection");
        });
    }

    @Test
    void otherReadsOnAnotherConnectionAreAccepted() {
        check("Done", 30, calls -> {
            calls.service.readInNewTransaction(calls::queryWithSql);
            calls.service.write(() -> {
                calls.sql.update("update Voucher set cents = 30");
                assertThat(calls.service.readInNewTransaction(calls::queryWithJpa)).isZero();
            });
            calls.service.readInNewTransaction(() -> calls.sql.queryForList("select * from Voucher_history").size());
            calls.events.publishEvent((Runnable) () -> calls.service.readInNewTransaction(calls::queryWithSql));
        });
    }

    @Test
    void aTaskReadsAfterTheCommit() {
        AtomicReference<CompletableFuture<Integer>> seen = new AtomicReference<>();
        check("Done", 30, calls -> {
            calls.credit(30);
            AtomicReference<Thread> reader = new AtomicReference<>();
            seen.set(CompletableFuture.supplyAsync(calls::queryWithSql, TransactionContext.propagating(task -> {
                reader.set(new Thread(task));
                reader.get().start();
            })));
            while (!seen.get().isDone() && reader.get().getState() != Thread.State.TIMED_WAITING) {
                LockSupport.parkNanos(100_000);
            }
        });
        assertThat(seen.get().join()).isEqualTo(30);
    }

    record Credit(int cents) {}

    record Credits(JdbcTemplate sql) {
        @TransactionalEventListener
        public void on(Credit credit) {
            sql.update("update Voucher set cents = ?", credit.cents());
        }
    }

    @ParameterizedTest
    @CsvSource({"true, different tenant", "false, Done"})
    void aDeferredListenerCannotLoseTheTenantOfItsEvent(boolean isScoped, String response) {
        ThreadLocal<String> tenant = ThreadLocal.withInitial(() -> "default");
        application(Voucher.class).withUserConfiguration(EntitiesBetweenCallsTest.Advice.class)
                .withBean(Credits.class, () -> new Credits(new JdbcTemplate(pool))).run(context -> {
                    context.getBean(ClientRuntime.class)
                            .verify(new CallerState("the tenant", tenant::get, branch -> false));
                    code = () -> {
                        tenant.set(isScoped ? "acme" : "default");
                        context.publishEvent(new Credit(5));
                        tenant.remove();
                    };
                    assertThat(deliver(context, Operation.ACTION)).asString().contains(response);
                });
    }

    @Test
    void theCallsOfDeferredListenersAreSaved() {
        check("Done", 37, calls -> {
            calls.credit(30);
            calls.events.publishEvent((Runnable) () -> calls.service.write(() -> {
                calls.credit(100);
                throw new IllegalStateException("rolled back");
            }));
            calls.events.publishEvent((Runnable) () -> calls.credit(5));
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    calls.credit(2);
                }
            });
        });
    }

    @ParameterizedTest
    @CsvSource({"true, holdfast P13, 0", "false, Done, 30"})
    void aNamedLockCannotProtectAReadUntilTheCommit(boolean reads, String response, int balance) {
        check(response, balance, calls -> {
            concurrently("create alias get_lock for 'java.lang.Integer.signum'",
                    "create alias release_lock for 'java.lang.Integer.signum'");
            calls.sql.queryForList("select get_lock(1)");
            calls.sql.update("update Voucher set cents = ?", 30 + (reads ? calls.queryWithSql() : 0));
            calls.sql.queryForList("select release_lock(1)");
        });
    }

    private void concurrently(String... statements) {
        CompletableFuture.runAsync(() -> new JdbcTemplate(pool).batchUpdate(statements),
                task -> new Thread(null, task, "concurrent", 0, false).start()).join();
    }
}
