package io.holdfast.tests.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.HoldfastException;
import io.holdfast.api.RejectedException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Messages;
import io.holdfast.client.Outcome;
import io.holdfast.components.WorkDirectory;
import io.holdfast.examples.process.EmbeddedDatabase;
import io.holdfast.fence.Fence;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerGroup;
import io.holdfast.tests.process.ServerProcess;
import io.holdfast.tests.sdk.InvoiceShop.Billing;
import io.holdfast.tests.sdk.InvoiceShop.Warehouse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

/** Checkouts that wait for their payments on a cluster, while its leaders and the service are killed. */
@Tag("nightly")
class WaitingCheckoutsIT {

    private static final int ORDERS = Integer.getInteger("holdfast.orders", 10_000);
    private static final int KILLS = Integer.getInteger("holdfast.kills", 10);
    private static final int BUYERS = 48;
    private static final int SHORT_WAIT_MILLIS = 300;
    private static final Duration LIMIT = Duration.ofMinutes(15);
    private static final String PAID = "taken, accepted, PAID";
    private static final String RELEASED = "taken, put back, RELEASED unpaid";

    /** When and how the payment is signalled. */
    private enum Payment {
        EARLY, TWICE, COMMITTED, AT_THE_TIMEOUT, AFTER_THE_END, ROLLED_BACK;

        static Payment of(int order) {
            return values()[order % values().length];
        }

        boolean isInTime() {
            return this == EARLY || this == TWICE || this == COMMITTED;
        }
    }

    /** Runs checkouts, and repeats each request until it has a definite response. */
    private record Buyer(Holdfast holdfast, Messages messages, DataSource pool) {

        /** Returns whether the sender of the payment was told that it is accepted. */
        boolean checkOut(int order) throws Exception {
            String gid = "order-" + order;
            Payment payment = Payment.of(order);
            Warehouse warehouse = holdfast.branch(Warehouse.class);
            Billing billing = holdfast.branch(Billing.class);
            long timeout = payment.isInTime() ? Duration.ofHours(1).toMillis() : SHORT_WAIT_MILLIS;
            repeat(() -> holdfast.saga().gid(gid).then(warehouse::take, order).then(billing::collect, order, timeout)
                    .onOutcome("orders", Integer.toString(order)).start());
            return switch (payment) {
                case EARLY -> signal(gid, order);
                case TWICE -> {
                    boolean isAccepted = signal(gid, order);
                    assertThat(signal(gid, order)).isEqualTo(isAccepted);
                    yield isAccepted;
                }
                case AT_THE_TIMEOUT -> {
                    Eventually.pass(ThreadLocalRandom.current().nextInt(SHORT_WAIT_MILLIS, 5 * SHORT_WAIT_MILLIS));
                    yield signal(gid, order);
                }
                case AFTER_THE_END -> {
                    assertThat(outcome(gid)).isInstanceOf(Outcome.Cancelled.class);
                    yield signal(gid, order);
                }
                case COMMITTED, ROLLED_BACK -> repeat(() -> send(gid, order, payment == Payment.COMMITTED));
            };
        }

        private Outcome<String> outcome(String gid) throws Exception {
            Outcome<String> outcome;
            do {
                outcome = repeat(() -> holdfast.result(gid, String.class, LIMIT));
            } while (outcome instanceof Outcome.Pending);
            return outcome;
        }

        private boolean signal(String gid, int order) throws Exception {
            return repeat(() -> {
                try {
                    holdfast.signal(gid, "payment", order, "payment-" + order);
                    return true;
                } catch (RejectedException e) {
                    assertThat(e.code()).isEqualTo("too_late");
                    return false;
                }
            });
        }

        private boolean send(String gid, int order, boolean commits) throws SQLException {
            try (Connection transaction = pool.getConnection()) {
                transaction.setAutoCommit(false);
                messages.signal(gid, "payment", order).send(transaction);
                if (commits) {
                    transaction.commit();
                }
                return commits;
            }
        }

        private static <T> T repeat(Callable<T> request) throws Exception {
            long giveUpAt = System.nanoTime() + LIMIT.toNanos();
            while (true) {
                try {
                    return request.call();
                } catch (HoldfastException | SQLException e) {
                    if (System.nanoTime() - giveUpAt > 0) {
                        throw e;
                    }
                    Eventually.pass(SHORT_WAIT_MILLIS);
                }
            }
        }
    }

    @Test
    void eachOrderIsPaidOrReleasedAsItsPayerWasTold(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        try (WorkDirectory files = WorkDirectory.create();
                EmbeddedDatabase database = EmbeddedDatabase.start(files);
                ServerGroup group = new ServerGroup(directory, 3, "");
                Holdfast holdfast = Holdfast.connect(Map.of("holdfast.server", String.join(",", group.urls())))) {
            DataSource pool = EmbeddedShop.pool(database.url("postgres"));
            JdbcTemplate db = new JdbcTemplate(pool);
            db.execute("create table effects (id bigserial, order_id int, effect text)");
            InvoiceShop.listen(holdfast, pool);
            Buyer buyer = new Buyer(holdfast, holdfast.messages(Fence.local(pool, InvoiceShop.SETTINGS)), pool);
            Callable<Process> startShop = () -> JavaProcess.start(InvoiceShop.class, directory.resolve("shop.txt"),
                    database.url("postgres"), String.join(",", group.urls()));
            Process shop = startShop.call();
            Map<Integer, Boolean> accepted = new ConcurrentHashMap<>();
            ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
            try {
                List<Future<?>> buyers = startBuyers(threads, buyer, accepted);
                for (int kill = 1; kill <= KILLS; kill++) {
                    int orders = ORDERS * kill / (KILLS + 1);
                    Eventually.holds(orders + " orders", LIMIT,
                            () -> accepted.size() >= orders || buyers.stream().anyMatch(Future::isDone));
                    if (kill % 2 == 0) {
                        shop.destroyForcibly().waitFor();
                        shop = startShop.call();
                    } else {
                        ServerProcess leader = group.get(group.awaitLeader());
                        leader.sigkill();
                        leader.startAgain();
                        leader.awaitListening();
                    }
                }
                for (Future<?> running : buyers) {
                    running.get();
                }
                Eventually.holds("every order has its outcome", LIMIT, () -> db.queryForList(
                        "select distinct order_id from effects where effect = 'PAID' or effect like 'RELEASED%'")
                        .size() == ORDERS);
            } finally {
                threads.shutdownNow();
                shop.destroyForcibly().waitFor();
            }
            verify(db, accepted);
        }
    }

    private static List<Future<?>> startBuyers(ExecutorService threads, Buyer buyer, Map<Integer, Boolean> accepted) {
        AtomicInteger next = new AtomicInteger();
        List<Future<?>> buyers = new ArrayList<>();
        for (int i = 0; i < BUYERS; i++) {
            buyers.add(threads.submit(() -> {
                for (int order = next.getAndIncrement(); order < ORDERS; order = next.getAndIncrement()) {
                    accepted.put(order, buyer.checkOut(order));
                }
                return true;
            }));
        }
        return buyers;
    }

    private static void verify(JdbcTemplate db, Map<Integer, Boolean> accepted) {
        Map<String, Integer> counts = new TreeMap<>();
        db.query("select order_id, string_agg(effect, ', ' order by id) from effects group by order_id", row -> {
            int order = row.getInt(1);
            Payment payment = Payment.of(order);
            boolean isAccepted = accepted.getOrDefault(order, false);
            assertThat(row.getString(2)).as("order %d, %s", order, payment).isEqualTo(isAccepted ? PAID : RELEASED);
            if (payment != Payment.AT_THE_TIMEOUT) {
                assertThat(isAccepted).as("order %d, %s", order, payment).isEqualTo(payment.isInTime());
            }
            counts.merge(payment + (isAccepted ? " paid" : " released"), 1, Integer::sum);
        });
        System.out.println("CHECKOUTS: " + KILLS + " kills, " + counts);
    }
}
