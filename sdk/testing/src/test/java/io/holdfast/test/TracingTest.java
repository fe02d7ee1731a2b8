package io.holdfast.test;

import static io.opentelemetry.api.common.AttributeKey.stringKey;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.RejectedException;
import io.holdfast.api.State;
import io.holdfast.api.UnavailableException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Messages;
import io.holdfast.client.Outcome;
import io.holdfast.client.TransactionContext;
import io.holdfast.client.Workflow;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.link.TraceContext;
import io.holdfast.client.internal.trace.OpenTelemetryTracer;
import io.holdfast.client.internal.trace.SpanInfo;
import io.holdfast.client.internal.trace.TraceScope;
import io.holdfast.client.internal.trace.Tracer;
import io.holdfast.fence.Fence;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.baggage.Baggage;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;

/** Spans, propagation and the MDC of a plain Java client with the embedded coordinator. */
@HoldfastTest
class TracingTest {

    private static final String TRACE_ID = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final TraceContext INCOMING = new TraceContext("00-" + TRACE_ID + "-00f067aa0ba902b7-01", "a=b",
            "plan=gold", "request-7");
    /** Static, because a workflow step must not change what it captures. */
    private static final List<String> LOGGED = new CopyOnWriteArrayList<>();

    @Branch("order")
    interface Order {
        @Action
        void place(String item);

        @Compensate
        void revoke(String item);
    }

    private final InMemorySpanExporter exporter = InMemorySpanExporter.create();
    private final OpenTelemetrySdk sdk = OpenTelemetrySdk.builder()
            .setTracerProvider(
                    SdkTracerProvider.builder().addSpanProcessor(SimpleSpanProcessor.create(exporter)).build())
            .build();
    private ClientRuntime holdfast;
    private TestCoordinator coordinator;
    private Stock stock;

    private record Orders(Runnable action) implements Order {
        @Override
        public void place(String item) {
            action.run();
        }

        @Override
        public void revoke(String item) {
            log("compensate");
        }
    }

    private static final class LoggingStock implements Stock {
        @Override
        public void reserve(String item) {
            log("try");
            if (item.isEmpty()) {
                throw new RejectedException("sold out");
            }
        }

        @Override
        public void sell(String item) {
            log("confirm");
        }

        @Override
        public void release(String item) {
            log("cancel");
        }
    }

    @BeforeEach
    void register(Holdfast client, TestCoordinator server) {
        LOGGED.clear();
        holdfast = (ClientRuntime) client;
        coordinator = server;
        stock = holdfast.register(Stock.class, new LoggingStock(), new MemoryFence());
    }

    @AfterEach
    void leavesNothingOnTheThread() {
        sdk.close();
        assertThat(MDC.getCopyOfContextMap()).isNullOrEmpty();
        assertThat(Baggage.current().isEmpty()).isTrue();
    }

    private static void log(String phase) {
        LOGGED.add(phase + " " + MDC.get("gid") + " " + MDC.get("traceId") + " " + MDC.get("X-Trace-ID"));
    }

    private static DataSource database() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        return database;
    }

    private void enableTracing() {
        holdfast.useTracer(new OpenTelemetryTracer(sdk));
    }

    private List<String> paths() {
        coordinator.settle();
        return exporter.getFinishedSpanItems().stream().map(this::path).toList();
    }

    private String path(SpanData span) {
        return exporter.getFinishedSpanItems().stream()
                .filter(other -> other.getSpanId().equals(span.getParentSpanId()))
                .map(parent -> path(parent) + " > ").findFirst().orElse("") + span.getName()
                + (span.getStatus().getStatusCode() == StatusCode.ERROR ? " (error)" : "");
    }

    private void placeNestedOrder(String gid) {
        Order order = holdfast.register(Order.class, new Orders(() -> {
            log("action");
            holdfast.tcc().gid("inner").run(() -> stock.reserve("tea")).get();
        }), new MemoryFence());
        TraceScope request = TraceScope.receive(INCOMING);
        try (request) {
            holdfast.saga().gid(gid).then(order::place, "tea").start();
        }
        coordinator.settle();
        assertThat(coordinator.state("inner")).isEqualTo(State.CONFIRMED);
        String ids = " " + TRACE_ID + " request-7";
        assertThat(LOGGED).containsExactly("action " + gid + ids, "try inner" + ids, "confirm inner" + ids);
    }

    @Test
    void unavailableCoordinatorMarksTheTransactionAsFailed() {
        enableTracing();

        var outcome = holdfast.tcc().run(() -> {
            throw new UnavailableException(ErrorCode.OVERLOADED, "retry later", null);
        });

        assertThat(outcome).isInstanceOf(Outcome.Cancelled.class);
        assertThat(paths()).singleElement().asString().endsWith("(error)");
    }

    @Test
    void nestedTccContinuesTheTraceAndCorrelationIdOfItsSaga() {
        enableTracing();
        placeNestedOrder("café 1+1,a=b");
        String tcc = "saga transaction > action order > tcc transaction";
        assertThat(paths()).containsExactlyInAnyOrder("saga transaction", "saga transaction > action order", tcc,
                tcc + " > try stock", tcc + " > confirm stock");
        assertThat(exporter.getFinishedSpanItems()).allSatisfy(span -> {
            assertThat(span.getAttributes().get(stringKey("txn.correlation_id"))).isEqualTo("café 1+1,a=b");
            assertThat(span.getSpanContext().getTraceState().get("a")).isEqualTo("b");
        });
    }

    @Test
    void receivedHeadersAreForwardedWithoutATracer() {
        holdfast.useTracer(new OpenTelemetryTracer(OpenTelemetry.noop()));
        placeNestedOrder("outer");
        assertThat(paths()).isEmpty();
    }

    @Test
    void participantSeesTheBaggageOfTheCaller() {
        enableTracing();
        Order order = holdfast.register(Order.class,
                new Orders(() -> Baggage.current().forEach((name, entry) -> LOGGED.add(name + "=" + entry.getValue()))),
                new MemoryFence());
        try (var unused = Baggage.builder().put("plan", "gold").put("txn.correlation_id", "routed").build()
                .makeCurrent()) {
            holdfast.saga().then(order::place, "tea").start();
        }
        coordinator.settle();
        assertThat(LOGGED).containsExactlyInAnyOrder("plan=gold", "txn.correlation_id=routed");
    }

    @Test
    void trysOnOtherThreadsStayInTheTrace() {
        enableTracing();
        holdfast.tcc().gid("g").and(stock::reserve, "tea").and(stock::reserve, "milk")
                .run(() -> CompletableFuture.runAsync(TransactionContext.propagating(() -> {
                    log("task");
                    stock.reserve("sugar");
                })).join()).get();
        assertThat(paths()).hasSize(7).allMatch(path -> path.startsWith("tcc transaction"));
        String traceId = exporter.getFinishedSpanItems().get(0).getTraceId();
        assertThat(LOGGED).hasSize(7).allMatch(line -> line.contains(" g " + traceId));
    }

    @Test
    void failedConfirmIsAnErrorAndItsRetryKeepsTheTraceAfterARestart() {
        enableTracing();
        coordinator.on(stock::sell).fails(1);
        holdfast.tcc().and(stock::reserve, "tea").run().get();
        coordinator.restart();
        assertThat(paths()).containsExactlyInAnyOrder("tcc transaction", "tcc transaction > try stock",
                "tcc transaction > confirm stock (error)", "tcc transaction > confirm stock");
    }

    @Test
    void rejectionAndCancelAreNotErrors() {
        enableTracing();
        assertThat(holdfast.tcc().and(stock::reserve, "").run()).isInstanceOf(Outcome.Cancelled.class);
        assertThat(paths()).containsExactlyInAnyOrder("tcc transaction", "tcc transaction > try stock",
                "tcc transaction > cancel stock");
    }

    @Test
    void messageIsDeliveredInTheTraceOfItsSender() throws SQLException {
        enableTracing();
        DataSource database = database();
        Messages messages = holdfast.messages(Fence.local(database));
        Order order = holdfast.register(Order.class, new Orders(() -> log("action")), new MemoryFence());
        try (Connection transaction = database.getConnection()) {
            transaction.setAutoCommit(false);
            messages.then(order::place, "tea").send(transaction);
            transaction.commit();
        }
        assertThat(paths()).containsOnly("message transaction", "message transaction > action holdfast-commit",
                "message transaction > action order");
        assertThat(exporter.getFinishedSpanItems())
                .extracting(span -> span.getAttributes().get(AttributeKey.stringKey("txn.type")))
                .containsOnly("message");
    }

    @Test
    void workflowHasSpansForStepsAndUndosButNotForReplays() {
        enableTracing();
        Order order = holdfast.register(Order.class, new Orders(() -> {
            Workflow.step("pay", () -> log("step"), () -> log("undo"));
            Workflow.step("ship", () -> {
                throw new RejectedException("no carrier");
            });
        }), Fence.steps(database()));
        holdfast.saga().gid("g").then(order::place, "tea").start();
        assertThat(paths()).filteredOn(path -> path.contains("order >")).containsExactly(
                "saga transaction > action order > step pay", "saga transaction > action order > step ship",
                "saga transaction > compensate order > undo pay");
        String ids = " g " + exporter.getFinishedSpanItems().get(0).getTraceId() + " null";
        assertThat(LOGGED).contains("step" + ids, "undo" + ids);
    }

    @Test
    void globalInstanceCanBeRegisteredAfterTheFirstTransaction() {
        holdfast.tcc().gid("g").and(stock::reserve, "tea").run().get();
        assertThat(paths()).isEmpty();
        assertThat(LOGGED).containsExactly("try g null null", "confirm g null null");
        GlobalOpenTelemetry.set(sdk);
        try {
            holdfast.tcc().and(stock::reserve, "tea").run().get();
            assertThat(paths()).contains("tcc transaction > confirm stock");
        } finally {
            GlobalOpenTelemetry.resetForTest();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"isEnabled", "current", "open", "close"})
    void failingTracerChangesNoResult(String method) {
        holdfast.useTracer(new FailingTracer(method));
        placeNestedOrder("outer");
        assertThat(holdfast.status("outer")).isInstanceOf(Outcome.Confirmed.class);
        assertThat(holdfast.tcc().and(stock::reserve, "").run()).isInstanceOfSatisfying(Outcome.Cancelled.class,
                cancelled -> assertThat(cancelled.cause()).isInstanceOf(RejectedException.class));
    }

    private record FailingTracer(String failing) implements Tracer {
        private void called(String method) {
            if (method.equals(failing)) {
                throw new NoSuchMethodError(method);
            }
        }

        @Override
        public boolean isEnabled() {
            called("isEnabled");
            return true;
        }

        @Override
        public TraceContext current() {
            called("current");
            return new TraceContext("malformed", "", "line=\n", "x".repeat(20_000));
        }

        @Override
        public Span open(SpanInfo info) {
            called("open");
            return error -> called("close");
        }
    }
}
