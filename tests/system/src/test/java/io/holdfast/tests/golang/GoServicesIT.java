package io.holdfast.tests.golang;

import static io.holdfast.tests.golang.MixedShop.KINDS;
import static io.holdfast.tests.golang.MixedShop.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.components.ChildProcess;
import io.holdfast.components.FreePort;
import io.holdfast.testkit.OtlpReceiver;
import io.holdfast.tests.golang.JavaShop.Order;
import io.holdfast.tests.golang.MixedShop.Outcome;
import io.holdfast.tests.golang.MixedShop.Response;
import io.holdfast.tests.process.Cli;
import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Place;
import io.holdfast.tests.process.ServerGroup;
import io.holdfast.tests.process.ServerProcess;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Go and Java services in the same transactions. */
@Tag("nightly")
class GoServicesIT {
    private static final int ORDERS = Integer.getInteger("holdfast.orders", 10_000);
    private static final int KILLS = Integer.getInteger("holdfast.kills", 20);
    private static final int BUYERS = 16;
    private static final String TOKEN = "correct-horse-battery";
    /** One in five orders has a fault; see the Go programs. */
    private static final List<String> FAULTS = List.of("caller", "try", "confirm", "context");

    private static String services = "";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    @BeforeAll
    static void build(@TempDir Path scratch) throws Exception {
        services = Commands.buildServices(scratch);
        MixedShop.buildPaymentService(scratch);
    }

    @Test
    void eitherLanguageCallsAndBothServeOneBranch() throws Throwable {
        try (ServerProcess server = ServerProcess.start(directory.resolve("data"), FreePort.choose(), "--token-file",
                Files.writeString(directory.resolve("token"), TOKEN).toString());
                MixedShop shop = new MixedShop(services,
                        Map.of("HOLDFAST_SERVER", server.url(), "HOLDFAST_TOKEN", TOKEN))) {
            server.awaitListening();
            ChildProcess inJava = shop.startPayments();
            shop.startStock();
            shop.startOrders(true);
            ChildProcess caller = shop.startJavaShop();
            List<String> confirmed = new ArrayList<>(placeThroughBothCallers(shop));
            shop.settledOrders();

            // The Try runs in one language, and the Confirm in the other.
            List<ChildProcess> inGo = new ArrayList<>();
            String fromJavaToGo = placeWithPause(shop, caller, () -> {
                inJava.stop(LIMIT);
                inGo.add(shop.startPaymentsInGo());
            });
            confirmed.addAll(placeThroughBothCallers(shop));
            shop.settledOrders();
            String fromGoToJava = placeWithPause(shop, caller, () -> {
                inGo.getFirst().stop(LIMIT);
                inJava.restart();
            });

            confirmed.addAll(List.of(fromJavaToGo, fromGoToJava));
            assertThat(shop.settledOrders()).containsExactlyInAnyOrderElementsOf(confirmed);
            String calls = "select operation from calls_in_go where order_id = '%s'";
            assertThat(MixedShop.ids(shop.payments, calls.formatted(fromJavaToGo))).containsExactly("confirm");
            assertThat(MixedShop.ids(shop.payments, calls.formatted(fromGoToJava))).containsExactly("try");
            assertThat(inGo.getFirst().process().exitValue()).isZero();
        }
    }

    /** Returns the id of the order. */
    private static String placeWithPause(MixedShop shop, ChildProcess caller, Executable beforeDecision)
            throws Throwable {
        Order order = new Order(UUID.randomUUID(), "c1", "sku1", "wait");
        FutureTask<Response> response = new FutureTask<>(() -> shop.place(shop.javaUrl, order));
        Thread.startVirtualThread(response);
        caller.awaitOutput("waiting with " + order.id());
        beforeDecision.execute();
        shop.get(shop.javaUrl + "/decision");
        assertThat(response.get().outcome()).as(response.get().error()).isEqualTo(Outcome.CONFIRMED);
        return order.id().toString();
    }

    /** Returns the ids of the confirmed orders. */
    private static List<String> placeThroughBothCallers(MixedShop shop) throws Exception {
        List<String> confirmed = new ArrayList<>();
        for (String caller : List.of(shop.orderUrl, shop.javaUrl)) {
            for (int number = 0; number < 5; number++) {
                Order order = new Order(UUID.randomUUID(), "c" + number, "sku" + number, "");
                Response response = shop.place(caller, order);
                assertThat(response.outcome()).as(response.error()).isEqualTo(Outcome.CONFIRMED);
                confirmed.add(order.id().toString());
            }
            for (Order failing : List.of(new Order(UUID.randomUUID(), "bob", "sku1", ""),
                    new Order(UUID.randomUUID(), "c1", "unknown", ""),
                    new Order(UUID.randomUUID(), "c1", "sku1", "try"))) {
                assertThat(shop.place(caller, failing).outcome()).isEqualTo(Outcome.CANCELLED);
            }
        }
        return confirmed;
    }

    @Test
    void theFencePassesTheParticipantCheckWithRestarts() throws Exception {
        // Over HTTP, the participant needs no coordinator.
        String absent = "http://127.0.0.1:" + FreePort.choose();
        Path pid = directory.resolve("stock.pid");
        try (MixedShop shop = new MixedShop(services, Map.of("HOLDFAST_SERVER", absent))) {
            Files.writeString(pid, Long.toString(shop.startStock().pid()));
            String kill = "kill -9 $(cat '" + pid + "')";
            try {
                Cli.Outcome check = new Cli(directory).run("check-participant", "--url", shop.stockUrl + "/stock/{op}",
                        "--payload", "{\"id\":\"1\",\"sku\":\"sku0\"}", "--rejected",
                        "{\"id\":\"1\",\"sku\":\"unknown\"}",
                        "--watch", shop.stockUrl + "/amounts", "--invariant", "free + held + sold = 10000000",
                        "--restart",
                        kill + "; sleep 0.2; HOLDFAST_SERVER=" + absent + " '" + String.join("' '", shop.stockCommand())
                                + "' >/dev/null 2>&1 & echo $! >'" + pid + "'");
                System.out.println(check.out());
                assertThat(check.exitCode()).as(check.out() + check.err()).isZero();
                assertThat(check.out()).doesNotContain("Not checked");
            } finally {
                new ProcessBuilder("sh", "-c", kill).start().waitFor();
            }
        }
    }

    @Test
    void reportedOutcomesEqualTheRowsDespiteKillsPanicsAndCancelledContexts() throws Exception {
        Map<String, Set<String>> tracesByGid = new ConcurrentHashMap<>();
        Map<String, Set<String>> servicesByTrace = new ConcurrentHashMap<>();
        Map<String, Response> responses = new ConcurrentHashMap<>();
        try (OtlpReceiver collector = new OtlpReceiver(span -> {
            if (span.attributes().get("txn.id") instanceof String gid) {
                tracesByGid.computeIfAbsent(gid, _ -> ConcurrentHashMap.newKeySet()).add(span.traceId());
                servicesByTrace.computeIfAbsent(span.traceId(), _ -> ConcurrentHashMap.newKeySet()).add(span.service());
            }
        });
                ServerGroup group = new ServerGroup(directory,
                        Collections.nCopies(3, new Place("127.0.0.1", List.of(), collector.environment())), "", "");
                MixedShop shop = new MixedShop(services, environment(collector, group))) {
            List<ChildProcess> processes = List.of(shop.startOrders(false), shop.startStock(), shop.startPayments());
            ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
            try {
                AtomicInteger next = new AtomicInteger();
                List<Future<Boolean>> buyers = IntStream.range(0, BUYERS)
                        .mapToObj(_ -> threads.submit(() -> buy(shop, next, responses))).toList();
                for (int kill = 1; kill <= KILLS; kill++) {
                    int due = ORDERS * kill / (KILLS + 1);
                    Eventually.holds(due + " orders", LIMIT,
                            () -> responses.size() >= due || buyers.stream().anyMatch(Future::isDone));
                    if (kill % 2 == 0) {
                        processes.get(kill / 2 % processes.size()).restart();
                    } else {
                        ServerProcess leader = group.get(group.awaitLeader());
                        leader.sigkill();
                        leader.startAgain();
                        leader.awaitListening();
                    }
                }
                for (Future<Boolean> buyer : buyers) {
                    assertThat(buyer.get()).isTrue();
                }
            } finally {
                threads.shutdownNow();
            }

            Set<String> placed = Set.copyOf(shop.settledOrders());
            assertThat(Set.copyOf(MixedShop.ids(shop.orders, "select id from orders"))).isEqualTo(placed);
            responses.forEach((id, response) -> assertThat(response.outcome()).as("%s: %s", id, response)
                    .isIn(Outcome.UNKNOWN, placed.contains(id) ? Outcome.CONFIRMED : Outcome.CANCELLED));
            assertThat(placed).hasSizeGreaterThan(ORDERS / 2);
            for (String url : List.of(shop.orderUrl, shop.stockUrl)) {
                // Idle connections keep their goroutines.
                Eventually.holds("the goroutines of " + url + " end", LIMIT,
                        () -> shop.goroutines(url).path("all").asInt() < 120);
                assertThat(shop.goroutines(url).path("leaked").asInt(-1)).isZero();
                System.out.println("Goroutines: " + shop.goroutines(url));
            }
            assertOneTraceEach(tracesByGid, group);
        }
        // A killed process loses the spans that it has not exported.
        List<Response> traced = responses.values().stream().filter(response -> response.outcome() == Outcome.CONFIRMED
                && Set.of(response.trace()).equals(tracesByGid.get(response.gid()))
                && Set.of("order", "stock", "payment", "holdfast").equals(servicesByTrace.get(response.trace())))
                .toList();
        Map<Outcome, Long> counts = responses.values().stream()
                .collect(Collectors.groupingBy(Response::outcome, Collectors.counting()));
        System.out.println("Outcomes: " + counts + "; confirmed with spans of all four services: " + traced.size());
        assertThat(traced).hasSizeGreaterThan((int) (counts.getOrDefault(Outcome.CONFIRMED, 0L) * 0.8));
    }

    /** The coordinator starts a new, linked trace for the calls of a transaction that is more than a minute old. */
    private static void assertOneTraceEach(Map<String, Set<String>> tracesByGid, ServerGroup group) throws Exception {
        List<String> split = tracesByGid.entrySet().stream().filter(entry -> entry.getValue().size() > 1)
                .map(Map.Entry::getKey).toList();
        try (DtmWire wire = new DtmWire(group.get(group.awaitLeader()).url())) {
            for (String gid : split) {
                JsonNode transaction = wire.get("../v1/transactions/" + gid).json();
                assertThat(Duration.between(Instant.parse(transaction.path("createdAt").asText()),
                        Instant.parse(transaction.path("updatedAt").asText()))).as("%s has several traces", gid)
                        .isGreaterThan(Duration.ofMinutes(1));
            }
        }
        System.out.println("Traces: " + tracesByGid.size() + " transactions, " + split.size() + " with a late trace");
    }

    private static Map<String, String> environment(OtlpReceiver collector, ServerGroup group) {
        Map<String, String> environment = new HashMap<>(collector.environment());
        environment.put("HOLDFAST_SERVER", String.join(",", group.urls()));
        return environment;
    }

    private static boolean buy(MixedShop shop, AtomicInteger next, Map<String, Response> responses) throws Exception {
        for (int number = next.getAndIncrement(); number < ORDERS; number = next.getAndIncrement()) {
            Order order = new Order(UUID.randomUUID(), number % 50 == 1 ? "bob" : "c" + number % KINDS,
                    "sku" + number / 7 % KINDS, number % 5 == 0 ? FAULTS.get(number / 5 % FAULTS.size()) : "");
            Eventually.holds("the order service is reached", LIMIT, () -> {
                Response response;
                try {
                    response = shop.place(shop.orderUrl, order);
                } catch (ConnectException notSent) {
                    return false;
                } catch (IOException lost) {
                    response = new Response(Outcome.UNKNOWN, "", "", lost.toString());
                }
                responses.put(order.id().toString(), response);
                if (response.outcome() != Outcome.CONFIRMED && order.fault().isEmpty()) {
                    // Otherwise an outage would use up the orders.
                    Eventually.pass(300);
                }
                return true;
            });
        }
        return true;
    }
}
