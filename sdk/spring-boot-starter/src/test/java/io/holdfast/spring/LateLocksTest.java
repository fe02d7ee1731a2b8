package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Operation;
import io.holdfast.spring.StaleCopiesTest.Bill;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** A locking query returns the entity that its session has loaded before. Only a few are reloaded. */
class LateLocksTest extends JpaApplication {

    @ParameterizedTest
    @CsvSource({"status = 'paid', 0", "cents = 5, 5"})
    void anOperationWithoutALockFailsAfterAConcurrentWrite(String concurrent, int cents) {
        application(Voucher.class).run(context -> {
            EntityManager entities = entities(context);
            JdbcTemplate other = new JdbcTemplate(pool.getDataSource());
            transaction(context).executeWithoutResult(status -> entities.persist(new Voucher()));
            code = () -> {
                entities.find(Voucher.class, 1L).amount.cents += 30;
                other.update("update Voucher set " + concurrent);
            };
            assertThat(deliver(context, Operation.ACTION)).asString().contains("could erase the write");
            assertThat(other.queryForList("select cents from Voucher where " + concurrent, Integer.class))
                    .containsExactly(cents);
        });
    }

    @ParameterizedTest
    @CsvSource({"40, 5, has changed in between, 5", "40, 0, Done, 30", "1, 5, Done, 35", "0, 5, Done, 35"})
    void aStaleEntityIsNotWrittenUnderALock(int readFirst, int concurrent, String response, int paid) {
        application(Bill.class).run(context -> {
            EntityManager entities = entities(context);
            transaction(context).executeWithoutResult(status -> LongStream.rangeClosed(1, 40).forEach(id -> {
                Bill bill = new Bill();
                bill.id = id;
                entities.persist(bill);
            }));
            code = () -> {
                LongStream.rangeClosed(1, readFirst).forEach(id -> entities.find(Bill.class, id));
                CompletableFuture.runAsync(() -> new JdbcTemplate(pool).update("update Bill set paid = ?", concurrent),
                        task -> new Thread(null, task, "concurrent", 0, false).start()).join();
                entities.createQuery("from Bill where id = 1", Bill.class).setLockMode(LockModeType.PESSIMISTIC_WRITE)
                        .getSingleResult().paid += 30;
            };
            assertThat(deliver(context, Operation.ACTION)).asString().contains(response);
            assertThat(entities.find(Bill.class, 1L).paid).isEqualTo(paid);
        });
    }
}
