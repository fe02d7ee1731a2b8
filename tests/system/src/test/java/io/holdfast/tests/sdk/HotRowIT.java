package io.holdfast.tests.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.components.FreePort;
import io.holdfast.fence.Dialect;
import io.holdfast.fence.Fence;
import io.holdfast.fence.FenceSettings;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

/** Concurrent orders for one item, with batched Confirms and a real server. */
@Tag("extended")
@Timeout(180)
class HotRowIT {

    private static final int ORDERS = 400;
    private static final int FAILING_RUN = 300;

    @Branch("stock")
    public interface Stock {
        @Try
        void reserve(int order);

        @Confirm
        void sell(int order);

        @Cancel
        void release(int order);
    }

    record Shelf(JdbcTemplate jdbc, AtomicInteger runs) implements Stock {
        @Override
        public void reserve(int order) {
            jdbc.update("update item set held = held + 1");
        }

        @Override
        public void sell(int order) {
            jdbc.update("update item set held = held - 1");
            jdbc.update("insert into sold values (?)", order);
            if (runs.incrementAndGet() == FAILING_RUN) {
                throw new IllegalStateException("transient");
            }
        }

        @Override
        public void release(int order) {
            jdbc.update("update item set held = held - 1");
        }
    }

    @Test
    void confirmsShareTransactionsBeyondTheSlotsAndTakeEffectOnce(@TempDir Path data) throws Exception {
        try (ServerProcess server = ServerProcess.start(data, FreePort.choose());
                SqlServers databases = new SqlServers();
                HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(databases.create(Dialect.POSTGRESQL, "shop"));
            JdbcTemplate jdbc = new JdbcTemplate(Fence.joining(pool));
            jdbc.execute("create table item as select 0 as held; create table sold (id int)");
            server.awaitListening();
            try (Holdfast holdfast = Holdfast.connect(Map.of("holdfast.server", server.url(), "holdfast.slots", "1",
                    "holdfast.timeout", "30s", "holdfast.branches.stock.confirm-batch", "8"));
                    ExecutorService callers = Executors.newFixedThreadPool(32)) {
                Stock stock = holdfast.register(Stock.class, new Shelf(jdbc, new AtomicInteger()),
                        Fence.local(pool, FenceSettings.defaults().withCreate(FenceSettings.Create.ALWAYS)));
                for (int i = 0; i < ORDERS; i++) {
                    int order = i;
                    callers.execute(() -> holdfast.tcc().and(stock::reserve, order).run().get());
                }
                Eventually.holds("all orders are confirmed", Duration.ofMinutes(2),
                        () -> number(jdbc, "select count(distinct id) from sold") == ORDERS);
            }
            assertThat(number(jdbc, "select count(*) from sold")).isEqualTo(ORDERS);
            assertThat(number(jdbc, "select held from item")).isZero();
            assertThat(number(jdbc, "select count(*) from sold group by xmin::text order by 1 desc limit 1"))
                    .isBetween(2, 8);
        }
    }

    private static int number(JdbcTemplate jdbc, String query) {
        return Objects.requireNonNull(jdbc.queryForObject(query, Integer.class));
    }
}
