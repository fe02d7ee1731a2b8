package io.holdfast.tests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testkit.OtlpReceiver;
import io.holdfast.tests.deployment.CheckoutExample.Component;
import io.holdfast.tests.deployment.CheckoutExample.Response;
import io.holdfast.tests.process.Eventually;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

/** The reference application: the commands of its README on H2, and its business tables on PostgreSQL after a crash under load. */
@Tag("nightly")
class CheckoutExampleIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(6);
    private static final Pattern COMMANDS = Pattern.compile("(?s)<!-- checkout: \\w+ -->\n```sh\n(.*?)```");
    /** More than the ten connections of a service's pool. */
    private static final int BUYERS = 16;
    private static final int ORDERS_BEFORE_CRASH = 150;
    private static final long OPENING_CENTS = 1_000_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private static Path scratch;

    private final Map<String, String> settings = new HashMap<>();
    private final Set<String> acknowledgedOrders = ConcurrentHashMap.newKeySet();
    private final Set<Response> interruptedCarts = ConcurrentHashMap.newKeySet();

    @Test
    void readmeCommandsWork() throws Exception {
        try (CheckoutExample example = new CheckoutExample(scratch, settings)) {
            example.start();
            String commands = COMMANDS.matcher(Files.readString(CheckoutExample.DIRECTORY.resolve("README.md")))
                    .results()
                    .map(block -> block.group(1)).collect(Collectors.joining())
                    .replace("127.0.0.1:8080", example.address(Component.ORDER))
                    .replace("127.0.0.1:8081", example.address(Component.STOCK))
                    .replace("127.0.0.1:8082", example.address(Component.PAYMENT));
            assertThat(DeploymentFiles.run(scratch, "sh", "-ec", commands).said()).containsSubsequence("ALICE200",
                    "\"totalCents\":700", "\"totalCents\":700", "\"available\":998", "\"availableCents\":999300",
                    "insufficient-funds", "\"PAID\"");
            assertThat(example.createCart("alice", Map.of("tea", -1)).status()).isEqualTo(400);
            assertThat(example.createCart("alice", Map.of("coffee", 1)).status()).isEqualTo(400);
            example.stop();
        }
    }

    @Test
    void businessTablesAgreeAfterACrashUnderLoad() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(); OtlpReceiver traces = new OtlpReceiver()) {
            Tables tables = new Tables(database(postgres, Component.ORDER), database(postgres, Component.STOCK),
                    database(postgres, Component.PAYMENT));
            settings.putAll(traces.environment());
            settings.put("CHECKOUT_COUPON_HOLD", "90s");
            try (CheckoutExample example = new CheckoutExample(scratch, settings)) {
                example.start();
                tables.addBuyers();
                Response abandoned = cartWithCoupon(example, "carol");
                crashUnderLoad(example, traces);

                example.start();
                for (Response cart : List.copyOf(interruptedCarts)) {
                    checkOut(example, cart);
                }
                Eventually.holds("all reservations end", TIMEOUT, tables::areSettled);
                assertThat(example.checkOut(abandoned).status()).isEqualTo(409);
                assertThat(checkOut(example, cartWithCoupon(example, "carol")).status()).isEqualTo(200);
                Eventually.holds("the last order is confirmed", TIMEOUT, tables::areSettled);
                tables.verify(acknowledgedOrders);
            }
        }
    }

    private JdbcTemplate database(EmbeddedPostgres postgres, Component service) {
        new JdbcTemplate(postgres.getPostgresDatabase()).execute("create database \"" + service + "\"");
        settings.put(service + "_DATABASE_URL", postgres.getJdbcUrl("postgres", service.name()));
        return new JdbcTemplate(postgres.getDatabase("postgres", service.name()));
    }

    /** Retries, because a slow machine may create a cart without its coupon. */
    private static Response cartWithCoupon(CheckoutExample example, String customer) throws Exception {
        List<Response> carts = new ArrayList<>();
        Eventually.holds("a coupon is offered", TIMEOUT, () -> {
            carts.add(example.createCart(customer, Map.of("tea", 1)));
            return carts.getLast().body().hasNonNull("coupon");
        });
        return carts.getLast();
    }

    private void crashUnderLoad(CheckoutExample example, OtlpReceiver traces) throws Exception {
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> buyers = new ArrayList<>();
            for (int i = 0; i < BUYERS; i++) {
                // Two buyers compete for each customer's coupons.
                String customer = "buyer" + i / 2;
                buyers.add(executor.submit(() -> {
                    buyUntilTheCrash(example, customer);
                    return true;
                }));
            }
            try {
                Eventually.holds("orders are placed", TIMEOUT,
                        () -> acknowledgedOrders.size() >= ORDERS_BEFORE_CRASH
                                || buyers.stream().anyMatch(Future::isDone));
                Eventually.holds("one trace spans all processes", TIMEOUT, () -> traces.spans().stream()
                        .collect(Collectors.groupingBy(OtlpReceiver.Span::traceId,
                                Collectors.mapping(OtlpReceiver.Span::service, Collectors.toSet())))
                        .containsValue(Set.of("order", "stock", "payment", "holdfast")));
            } finally {
                example.kill();
            }
            for (Future<?> buyer : buyers) {
                buyer.get();
            }
        }
    }

    private void buyUntilTheCrash(CheckoutExample example, String customer) throws InterruptedException {
        try {
            while (true) {
                checkOut(example, example.createCart(customer, Map.of("tea", 2, "milk", 1)));
                assertThat(checkOut(example, example.createCart(customer, Map.of("tea", 1, "caviar", 1))).status())
                        .isNotEqualTo(200);
                checkOut(example, example.createCart(customer, Map.of("milk", 1)));
                assertThat(checkOut(example, example.createCart("bob", Map.of("tea", 1))).status()).isNotEqualTo(200);
                checkOut(example, example.createCart("alice", Map.of("tea", 1)));
            }
        } catch (IOException e) {
            assertThat(acknowledgedOrders).as("orders before %s", e).hasSizeGreaterThanOrEqualTo(ORDERS_BEFORE_CRASH);
        }
    }

    private Response checkOut(CheckoutExample example, Response cart) throws IOException, InterruptedException {
        interruptedCarts.add(cart);
        Response order = example.checkOut(cart);
        interruptedCarts.remove(cart);
        if (order.status() == 200) {
            acknowledgedOrders.add(order.body().path("id").asText());
        }
        return order;
    }

    private record Tables(JdbcTemplate order, JdbcTemplate stock, JdbcTemplate payment) {

        private static final String ORDERS = " from purchase_order o join cart c on c.id = o.cart_id ";

        void addBuyers() {
            payment.update("insert into account select 'buyer' || n, ?, 0 from generate_series(0, ?) n", OPENING_CENTS,
                    BUYERS);
            order.update(
                    "insert into coupon select 'C' || n, 'buyer' || n % ?, 10, 'AVAILABLE' from generate_series(1, 2000) n",
                    BUYERS);
        }

        boolean areSettled() {
            return order.queryForList("select 1 from coupon where status = 'RESERVED'").isEmpty()
                    && stock.queryForList("select 1 from stock_item where reserved <> 0").isEmpty()
                    && payment.queryForList("select 1 from account where reserved_cents <> 0").isEmpty();
        }

        void verify(Set<String> acknowledged) {
            assertThat(order.queryForList("select id::text from purchase_order", String.class))
                    .containsAll(acknowledged);
            assertMatchesOrders(payment, "select order_id as id, customer, cents from payment",
                    "select o.id, customer, o.total_cents as cents" + ORDERS);
            assertMatchesOrders(payment,
                    "select customer, " + OPENING_CENTS + " - available_cents as spent from account"
                            + " where available_cents <> case customer when 'bob' then 100 else " + OPENING_CENTS
                            + " end",
                    "select customer, sum(o.total_cents)::bigint as spent" + ORDERS + "group by customer");
            assertMatchesOrders(stock, "select sku, sold, available from stock_item where sold + available <> 0",
                    "select sku, sum(quantity)::int as sold, 1000 - sum(quantity)::int as available" + ORDERS
                            + "join cart_items i on i.cart_id = c.id group by sku");
            assertMatchesOrders(order, "select code from coupon where status = 'REDEEMED'",
                    "select coupon_code as code" + ORDERS + "where coupon_code is not null");
        }

        private void assertMatchesOrders(JdbcTemplate database, String query, String orderQuery) {
            assertThat(database.queryForList(query)).as(query).isNotEmpty()
                    .containsExactlyInAnyOrderElementsOf(order.queryForList(orderQuery));
        }
    }
}
