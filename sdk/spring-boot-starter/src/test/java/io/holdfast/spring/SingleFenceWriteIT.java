package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The local fence with a JDBC transaction manager, on PostgreSQL and HikariCP. */
@Tag("extended")
class SingleFenceWriteIT {

    @Test
    void theRowIsWrittenOnceAndLostTransactionsAreFound() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(); HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(postgres.getJdbcUrl("postgres", "postgres"));
            JdbcTemplate db = new JdbcTemplate(pool);
            AtomicReference<Runnable> afterReserve = new AtomicReference<>(() -> db.queryForList("select 1"));
            Banks.on(pool).withPropertyValues("holdfast.fence.create=always")
                    .withBean(Warehouse.class, () -> new Warehouse(pool) {
                        @Override
                        public void reserve(String item) {
                            super.reserve(item);
                            Objects.requireNonNull(afterReserve.get()).run();
                        }
                    }).run(context -> {
                        Supplier<Outcome<Void>> order = () -> context.getBean(Holdfast.class).tcc()
                                .and(context.getBean(Stock.class)::reserve, "tea").run();
                        db.execute("alter table holdfast_fence add constraint one_write check (state <> 'running')");
                        order.get().get();
                        assertThat(db.queryForList("select state from holdfast_fence where gid <> ''", String.class))
                                .containsExactly("confirmed");
                        db.execute("alter table holdfast_fence drop constraint one_write");

                        for (Runnable loss : List.<Runnable>of(() -> db.execute("rollback and chain"),
                                () -> assertThatThrownBy(() -> db.execute("select 1 / 0"))
                                        .isInstanceOf(DataAccessException.class))) {
                            for (Runnable placed : List.<Runnable>of(loss, () -> beforeCompletion(loss))) {
                                afterReserve.set(placed);
                                assertThat(order.get()).isInstanceOf(Outcome.Cancelled.class);
                            }
                        }
                        assertThat(db.queryForObject("select free || ' ' || held from stock", String.class))
                                .isEqualTo("4 0");
                    });
        }
    }

    private static void beforeCompletion(Runnable callback) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCompletion() {
                callback.run();
            }
        });
    }
}
