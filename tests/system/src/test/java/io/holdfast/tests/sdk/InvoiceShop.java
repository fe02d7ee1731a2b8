package io.holdfast.tests.sdk;

import static io.holdfast.client.Workflow.await;
import static io.holdfast.client.Workflow.step;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.api.RejectedException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.OutcomeListener;
import io.holdfast.fence.Fence;
import io.holdfast.fence.FenceSettings;
import io.holdfast.fence.FenceSettings.Create;
import java.time.Duration;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Takes stock, waits for payments and records outcomes, until it is killed. Each effect is a row.
 * <p>
 * Arguments: the JDBC URL and the addresses of the servers.
 */
public final class InvoiceShop {

    static final FenceSettings SETTINGS = FenceSettings.defaults().withCreate(Create.ALWAYS);

    @Branch("warehouse")
    interface Warehouse {
        @Action
        void take(int order);

        @Compensate
        void putBack(int order);
    }

    @Branch("billing")
    interface Billing {
        @Action
        void collect(int order, long timeoutMillis);

        @Compensate
        void abandon(int order, long timeoutMillis);
    }

    private record Stock(JdbcTemplate db) implements Warehouse {
        @Override
        public void take(int order) {
            write(db, order, "taken");
        }

        @Override
        public void putBack(int order) {
            write(db, order, "put back");
        }
    }

    private record Payments(JdbcTemplate db) implements Billing {
        @Override
        public void collect(int order, long timeoutMillis) {
            int paid = await("payment", Integer.class, Duration.ofMillis(timeoutMillis))
                    .orElseThrow(() -> new RejectedException("unpaid", "no payment has arrived"));
            step("accept", () -> write(db, paid, "accepted"), () -> write(db, paid, "refunded"));
        }

        @Override
        public void abandon(int order, long timeoutMillis) {
            // The step has an undo.
        }
    }

    private InvoiceShop() {
    }

    private static void write(JdbcTemplate db, int order, String effect) {
        db.update("insert into effects (order_id, effect) values (?, ?)", order, effect);
    }

    static void listen(Holdfast holdfast, DataSource pool) {
        JdbcTemplate db = new JdbcTemplate(Fence.joining(pool));
        OutcomeListener listener = event -> write(db, Integer.parseInt(event.key()),
                event.isConfirmed() ? "PAID" : "RELEASED " + event.code());
        holdfast.listen("orders", listener, Fence.local(pool, SETTINGS));
    }

    public static void main(String[] arguments) throws Exception {
        Holdfast holdfast = Holdfast.connect(Map.of("holdfast.server", arguments[1]));
        DataSource pool = EmbeddedShop.pool(arguments[0]);
        JdbcTemplate db = new JdbcTemplate(Fence.joining(pool));
        holdfast.register(Warehouse.class, new Stock(db), Fence.local(pool, SETTINGS));
        holdfast.register(Billing.class, new Payments(db), Fence.steps(pool, SETTINGS));
        listen(holdfast, pool);
        Thread.currentThread().join();
    }
}
