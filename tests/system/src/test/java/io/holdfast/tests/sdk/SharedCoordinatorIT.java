package io.holdfast.tests.sdk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.NoTransactionException;
import io.holdfast.api.UnavailableException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Messages;
import io.holdfast.client.Outcome;
import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.components.FreePort;
import io.holdfast.fence.Fence;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import io.holdfast.tests.sdk.ListeningShop.Ordered;
import io.holdfast.tests.sdk.ListeningShop.Till;
import io.holdfast.tests.sdk.TracedServices.Checkout;
import io.holdfast.tests.sdk.TracedServices.Mail;
import io.holdfast.tests.sdk.TracedServices.Stock;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Java services with their own tokens, on a server with tenants and flow rules. */
@Tag("nightly")
@Timeout(300)
class SharedCoordinatorIT {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Deque<Runnable> CLEAN_UP = new ArrayDeque<>();
    private static final Set<String> SOLD = ConcurrentHashMap.newKeySet();
    private static final Set<String> MAILED = ConcurrentHashMap.newKeySet();
    private static String url = "";

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Path settings = Files.writeString(directory.resolve("settings.yaml"), """
                tenants: [acme, zeta]
                tokens:
                  warehouse: {role: service, sha256: "%s"}
                  acme-shop: {role: service, tenant: acme, sha256: "%s"}
                  acme-gateway: {role: service, tenant: acme, sha256: "%s"}
                  zeta-shop: {role: service, tenant: zeta, sha256: "%s"}
                  carts: {role: service, sha256: "%s"}
                  checkout: {role: service, tenant: acme, branches: [checkout], sha256: "%s"}
                  till: {role: service, sha256: "%s"}
                flow-rules:
                - {resource: till, count: 0.001}
                - {resource: carts, grade: THREAD, count: 1}
                - {resource: checkout, grade: THREAD, count: 50}
                version: 1
                """.formatted(hash("warehouse"), hash("acme-shop"), hash("acme-gateway"), hash("zeta-shop"),
                hash("carts"), hash("checkout"), hash("till")));
        Path token = Files.writeString(directory.resolve("token"), token("root"));
        ServerProcess server = ServerProcess.start(directory.resolve("data"), FreePort.choose(), "--settings",
                settings.toString(), "--token-file", token.toString());
        CLEAN_UP.push(server::close);
        server.awaitListening();
        url = server.url();
        ClientRuntime warehouse = connect("warehouse");
        warehouse.register(Stock.class, new Shelf(), Fence.none());
        warehouse.register(Mail.class, new Outbox(), Fence.none());
        Eventually.holds("the warehouse is connected", LIMIT, () -> warehouse.link().nodes().getFirst().hasStream());
    }

    @AfterAll
    static void stop() {
        CLEAN_UP.forEach(Runnable::run);
    }

    @Test
    void tenantsUseTheSameOrderNumberIndependently() throws Exception {
        Holdfast acme = connect("acme-shop");
        Holdfast zeta = connect("zeta-shop");
        Stock stock = acme.branch(Stock.class);

        assertThat(acme.tcc().gid("order-1").and(stock::reserve, "tea").hold()).isEqualTo("acme:order-1");
        assertThatThrownBy(() -> zeta.cancel("acme:order-1")).isInstanceOf(NoTransactionException.class);
        assertThat(zeta.tcc().gid("order-1").and(stock::reserve, "tea").hold()).isEqualTo("zeta:order-1");
        assertThat(zeta.cancel("order-1")).isInstanceOf(Outcome.Cancelled.class);
        acme.resume("order-1").run().get();

        assertThat(acme.status("order-1")).isInstanceOf(Outcome.Confirmed.class);
        Eventually.holds("the order is sold", LIMIT, () -> SOLD.contains("acme:order-1"));
        assertThat(SOLD).doesNotContain("zeta:order-1");
    }

    @Test
    void messageOfATenantIsDelivered() throws Exception {
        String gid = sendMail(connect("zeta-shop"), "zeta");

        assertThat(gid).startsWith("zeta:");
        Eventually.holds("the message is delivered", LIMIT, () -> MAILED.contains(gid));
    }

    @Test
    void requestJoinsAcrossThreeTokensButNotAcrossTenants(@TempDir Path directory) throws Exception {
        String gateway = service("acme-gateway", directory);
        String warehouse = service("warehouse", directory);

        Outcome<Integer> own = connect("acme-shop").tcc().deadline(LIMIT).call(() -> relay(gateway, warehouse));
        assertThat(own.get()).isEqualTo(200);
        Eventually.holds("the joined branch is confirmed", LIMIT, () -> SOLD.contains(own.gid()));
        assertThat(connect("zeta-shop").tcc().call(() -> relay(gateway, warehouse)).get()).isEqualTo(400);
    }

    @Test
    void rejectionByAFlowRuleIsDefiniteInEveryMode() throws Exception {
        Holdfast carts = connect("carts");
        Stock stock = carts.branch(Stock.class);
        Mail mail = carts.branch(Mail.class);
        carts.saga().gid("known").then(mail::send, "hello").run().get();
        carts.tcc().deadline(LIMIT).and(stock::reserve, "tea").hold();

        Stream.<ThrowingCallable>of(() -> carts.saga().then(mail::send, "hello").run().get(),
                () -> carts.saga().gid("a").then(mail::send, "hello").run().get(),
                () -> carts.saga().gid("b").then(mail::send, "hello").start(),
                () -> carts.tcc().run(() -> stock.reserve("tea")).get(),
                () -> carts.tcc().gid("c").and(stock::reserve, "tea").run().get(),
                () -> carts.tcc().gid("d").and(stock::reserve, "tea").hold(), () -> sendMail(carts, "carts"))
                .forEach(begin -> assertRejected(begin, "carts/default/THREAD"));
        assertThat(carts.saga().gid("known").then(mail::send, "hello").run()).isInstanceOf(Outcome.Confirmed.class);
    }

    @Test
    void fiftySagasThatFillARuleStillRunTheirNestedTransactions() throws Exception {
        Holdfast shop = connect("checkout");
        CompletableFuture<Boolean> full = new CompletableFuture<>();
        Set<String> nested = ConcurrentHashMap.newKeySet();
        Checkout checkout = shop.register(Checkout.class, new Checkout() {
            @Override
            public void buy(String order) {
                full.join();
                Outcome<Void> outcome = shop.tcc().and(shop.branch(Stock.class)::reserve, order).run();
                outcome.get();
                nested.add(outcome.gid());
            }

            @Override
            public void refund(String order) {
                throw new AssertionError("compensated " + order);
            }
        }, Fence.none());

        List<String> sagas = IntStream.range(0, 50).mapToObj(i -> shop.saga().then(checkout::buy, "o" + i).start())
                .toList();
        assertRejected(() -> shop.saga().then(checkout::buy, "one more").start(), "checkout/default/THREAD");
        full.complete(true);

        Eventually.holds("all 100 are confirmed", LIMIT,
                () -> sagas.stream().allMatch(gid -> shop.status(gid) instanceof Outcome.Confirmed)
                        && SOLD.containsAll(nested));
        assertThat(nested).hasSize(50);
    }

    @Test
    void messageOfAnAfterCommitListenerIsDeliveredDespiteARule() throws Exception {
        try (var shop = ListeningShop.start(ListeningShop.class,
                "--holdfast.server=" + url, "--holdfast.token=" + token("till"))) {
            Holdfast holdfast = shop.getBean(Holdfast.class);
            TransactionTemplate database = new TransactionTemplate(shop.getBean(PlatformTransactionManager.class));
            Runnable order = () -> shop.publishEvent(new Ordered(5));

            // The Saga uses the rule's only slot.
            holdfast.saga().then(holdfast.branch(Till.class)::charge, new Ordered(12)).run().get();
            holdfast.tcc().run(order).get();
            database.executeWithoutResult(status -> order.run());
            assertThat(ListeningShop.SENT).hasSize(22);
            Eventually.holds("all are delivered", LIMIT, () -> MAILED.containsAll(ListeningShop.SENT));

            assertRejected(() -> holdfast.saga().then(holdfast.branch(Till.class)::charge, new Ordered(0)).start(),
                    "till/default/QPS");
        }
    }

    private static void assertRejected(ThrowingCallable begin, String rule) {
        assertThatThrownBy(begin).isInstanceOfSatisfying(UnavailableException.class, e -> {
            assertThat(e.code()).isEqualTo(ErrorCode.OVERLOADED);
            assertThat(e.rule()).isEqualTo(rule);
            assertThat(e.retryAfter()).isPositive();
        });
    }

    private static String sendMail(Holdfast sender, String database) throws Exception {
        JdbcDataSource db = new JdbcDataSource();
        db.setURL("jdbc:h2:mem:shared-" + database + ";DB_CLOSE_DELAY=-1");
        Messages messages = sender.messages(Fence.local(db));
        try (Connection connection = db.getConnection()) {
            connection.setAutoCommit(false);
            String gid = messages.then(sender.branch(Mail.class)::send, "hello").send(connection);
            connection.commit();
            return gid;
        }
    }

    private static int relay(String first, String second) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return TransactionContext.current().send(headers -> {
                HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(first + "/relay"))
                        .POST(BodyPublishers.ofString(second));
                headers.forEach(request::header);
                return http.send(request.build(), BodyHandlers.discarding()).statusCode();
            }, Integer::intValue);
        }
    }

    private static String service(String name, Path directory) throws Exception {
        int port = FreePort.choose();
        Path log = directory.resolve(name + ".log");
        Process service = JavaProcess.start(RelayingService.class, log, "--server.address=127.0.0.1",
                "--server.port=" + port, "--holdfast.server=" + url, "--holdfast.token=" + token(name));
        CLEAN_UP.push(service::destroyForcibly);
        Eventually.holds(name + " starts", LIMIT,
                () -> !service.isAlive() || Files.readString(log).contains("service is ready"));
        assertThat(log).content().contains("service is ready");
        return "http://127.0.0.1:" + port;
    }

    private static ClientRuntime connect(String name) throws Exception {
        ClientRuntime client = ClientRuntime.connect(Map.of("holdfast.server", url, "holdfast.token", token(name)));
        CLEAN_UP.push(client::close);
        return client;
    }

    private static String token(String name) throws Exception {
        return "hf_" + sha256(name);
    }

    private static String hash(String name) throws Exception {
        return sha256(token(name));
    }

    private static String sha256(String text) throws Exception {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    }

    private static final class Shelf implements Stock {
        @Override
        public void reserve(String order) {
            // Stock is unlimited.
        }

        @Override
        public void sell(String order) {
            SOLD.add(TransactionContext.current().gid());
        }

        @Override
        public void release(String order) {
            // Stock is unlimited.
        }
    }

    private static final class Outbox implements Mail {
        @Override
        public void send(String order) {
            MAILED.add(TransactionContext.current().gid());
        }

        @Override
        public void retract(String order) {
            MAILED.remove(TransactionContext.current().gid());
        }
    }
}
