package io.holdfast.tests.sdk;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.FreePort;
import io.holdfast.testkit.OtlpReceiver;
import io.holdfast.testkit.OtlpReceiver.Span;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Place;
import io.holdfast.tests.process.ServerProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two Spring Boot services and a server, each in its own process, export to one OTLP receiver. */
@Tag("nightly")
class TracingIT {

    private static final int ORDERS = 1_000;
    private static final int CALLERS = 8;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Path GUIDE = Path.of(System.getProperty("holdfast.root", "../.."), "docs/guides/tracing.md");

    private final List<Process> services = new ArrayList<>();

    @AfterEach
    void stopServices() {
        services.forEach(Process::destroyForcibly);
    }

    @Test
    @Timeout(600)
    void everyMixedOrderIsOneTreeWithoutOrphans(@TempDir Path directory) throws Exception {
        try (OtlpReceiver receiver = new OtlpReceiver();
                HttpClient http = HttpClient.newHttpClient();
                ServerProcess server = ServerProcess.start(new Place("127.0.0.1", List.of(), receiver.environment()),
                        directory.resolve("data"), FreePort.choose())) {
            server.awaitListening();
            start("warehouse", "shipping.fence=steps", directory, server, receiver);
            URI shop = start("shop", "checkout.fence=intent", directory, server, receiver);

            placeOrders(http, shop);
            Eventually.holds("every order has its spans, and none is an orphan", LIMIT,
                    () -> traces(receiver).stream().filter(TracingIT::isComplete).count() == ORDERS
                            && receiver.orphans().isEmpty());

            Collection<List<Span>> traces = traces(receiver);
            assertThat(traces.size()).isEqualTo(ORDERS);
            traces.forEach(TracingIT::assertOneOrder);
            assertThat(http.send(HttpRequest.newBuilder(shop.resolve("/actuator/prometheus")).build(),
                    BodyHandlers.ofString()).body())
                    .contains("holdfast_transactions_seconds_count{mode=\"saga\",outcome=\"confirmed\"}",
                            "holdfast_span_delivery_seconds_count{error=\"none\",txn_phase=\"action\",txn_type=\"saga\"}")
                    .containsPattern(
                            "holdfast_branch_calls_seconds_count\\{answer=\"\\w+\",branch=\"mail\",operation=\"action\"}")
                    .doesNotContain("order-", "txn_id");
            assertThat(traces.stream().map(trace -> tree(trace, "", "")).distinct()).as("the tree in %s", GUIDE)
                    .anyMatch(Files.readString(GUIDE)::contains);
        }
    }

    private URI start(String name, String branchSetting, Path directory, ServerProcess server, OtlpReceiver receiver)
            throws Exception {
        int port = FreePort.choose();
        Path log = directory.resolve(name + ".log");
        Process service = JavaProcess.start(TracedServices.class, log, name, "--spring.application.name=" + name,
                "--server.address=127.0.0.1", "--server.port=" + port, "--holdfast.server=" + server.url(),
                "--holdfast.branches." + branchSetting, "--spring.datasource.hikari.maximum-pool-size=64",
                "--management.tracing.sampling.probability=1",
                "--management.otlp.tracing.endpoint=" + receiver.tracesUrl(),
                "--management.tracing.opentelemetry.export.schedule-delay=200ms",
                "--management.tracing.opentelemetry.export.max-queue-size=100000",
                "--management.endpoints.web.exposure.include=prometheus");
        services.add(service);
        Eventually.holds(name + " starts", LIMIT,
                () -> !service.isAlive() || Files.readString(log).contains("service is ready"));
        assertThat(log).content().contains("service is ready");
        return URI.create("http://127.0.0.1:" + port);
    }

    private static void placeOrders(HttpClient http, URI shop) throws Exception {
        List<Callable<Integer>> orders = IntStream.range(0, ORDERS).mapToObj(number -> "order-" + number)
                .map(order -> HttpRequest.newBuilder(shop.resolve("/orders")).header("X-Trace-ID", "request-" + order)
                        .timeout(LIMIT).POST(BodyPublishers.ofString(order)).build())
                .<Callable<Integer>>map(request -> () -> http.send(request, BodyHandlers.discarding()).statusCode())
                .toList();
        try (ExecutorService callers = Executors.newFixedThreadPool(CALLERS)) {
            for (Future<Integer> status : callers.invokeAll(orders)) {
                assertThat(status.get()).isEqualTo(200);
            }
        }
    }

    private static Collection<List<Span>> traces(OtlpReceiver receiver) {
        return receiver.spans().stream().collect(groupingBy(Span::traceId)).values();
    }

    private static String order(List<Span> trace) {
        return trace.stream().filter(span -> span.name().equals("saga transaction"))
                .map(span -> span.attributes().getOrDefault("txn.id", "")).findFirst().orElse("");
    }

    /** Whether every operation of the order has reported. Their ancestors are covered by the check for orphans. */
    private static boolean isComplete(List<Span> trace) {
        List<String> names = trace.stream().filter(span -> span.attributes().containsKey("seen")).map(Span::name)
                .toList();
        return names.containsAll(List.of("action checkout", "try stock", "confirm stock", "step pack", "action mail"))
                && names.containsAll(List.of("undo pack", "compensate checkout")) == TracedServices
                        .isUndeliverable(order(trace));
    }

    private static void assertOneOrder(List<Span> trace) {
        String order = order(trace);
        assertThat(trace).filteredOn(span -> span.parentId().isEmpty()).map(Span::name)
                .containsExactly("http post /orders");
        assertThat(trace).filteredOn(span -> !span.parentId().isEmpty())
                .allSatisfy(span -> assertThat(span.attributes()).containsKeys("txn.type", "txn.phase", "txn.id")
                        .containsEntry("txn.correlation_id", order));
        assertThat(trace).filteredOn(span -> span.attributes().containsKey("seen"))
                .allSatisfy(span -> assertThat(span.attributes()).containsEntry("seen",
                        String.join(" ", span.attributes().get("txn.id"), span.traceId(), "request-" + order, order)));
    }

    /** Siblings are sorted by name, and repeated attempts are shown once. */
    private static String tree(List<Span> trace, String parentId, String indent) {
        return trace.stream().filter(span -> span.parentId().equals(parentId))
                .map(span -> String.format(Locale.ROOT, "%-46s%-11s%s", indent + span.name(), span.service(),
                        span.attributes().getOrDefault("txn.type", "")).stripTrailing() + "\n"
                        + tree(trace, span.spanId(), indent + "  "))
                .sorted().distinct().collect(joining());
    }
}
