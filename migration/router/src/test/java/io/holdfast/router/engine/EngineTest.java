package io.holdfast.router.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.api.Mode;
import io.holdfast.router.internal.dtm.Http;
import io.holdfast.router.internal.json.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Engines behind proxies, and engines that are interrupted in the middle of an answer. */
class EngineTest {

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch isOver = new CountDownLatch(1);
    private HttpServer server;
    private String url;

    @BeforeEach
    void open() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.start();
        url = "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @AfterEach
    void close() {
        isOver.countDown();
        server.stop(0);
        threads.shutdown();
    }

    private void answer(String path, int status, String text) {
        server.createContext(path, exchange -> send(exchange, status, text));
    }

    private static void send(HttpExchange exchange, int status, String text) throws IOException {
        try (exchange) {
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Test
    void onlyHoldfastKnowsThatAGidIsUnknown() throws EngineException {
        answer("/", 404, "<html>no server behind this proxy</html>");
        assertThatThrownBy(() -> Engine.holdfast(url).find("g1")).isInstanceOf(EngineException.class);

        answer("/api/v1/transactions/", 404, "{\"code\": \"not_found\"}");
        assertThat(Engine.holdfast(url).find("g1").status()).isEqualTo(Status.UNKNOWN);
    }

    @Test
    void anEmptyPageIsNoUnknownGid() throws EngineException {
        answer("/", 200, "");
        assertThatThrownBy(() -> Engine.dtm(url).find("g1")).isInstanceOf(EngineException.class);

        answer("/api/dtmsvr/query", 200, "{\"branches\": [], \"transaction\": null}");
        assertThat(Engine.dtm(url).find("g1").status()).isEqualTo(Status.UNKNOWN);
    }

    /** Containers often have such names. */
    @Test
    void anAddressThatJavaCannotUseIsRefusedAtOnce() {
        assertThatThrownBy(() -> Engine.dtm("http://old_engine:36789")).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no underscores");
    }

    @ParameterizedTest
    @CsvSource({"201,true", "200,false", "409,false", "404,false"})
    void gidIsBlockedOnlyIfTheServerCreatedTheRecord(int block, boolean isBlocked) throws EngineException {
        answer("/api/v1/transactions/~/block", block, "{}");
        assertThat(Engine.holdfast(url).forbid("g1", Mode.TCC)).isEqualTo(isBlocked);
    }

    @Test
    void anAnswerThatStopsInTheMiddleIsNotAwaited() {
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 1_000);
            exchange.getResponseBody().write('{');
            exchange.getResponseBody().flush();
            try {
                isOver.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            exchange.close();
        });
        long began = System.nanoTime();
        assertThatThrownBy(() -> Engine.holdfast(url).find("g1")).isInstanceOf(EngineException.class)
                .hasMessageContaining("3000 ms");
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(10));
    }

    @ParameterizedTest
    @CsvSource({"saga,submitted,action,prepared,UNDECIDED", "saga,failed,action,prepared,BROKEN",
            "msg,submitted,action,prepared,COMMITTING", "msg,failed,action,prepared,ROLLED_BACK",
            "msg,failed,action,succeed,BROKEN",
            "xa,submitted,commit,prepared,COMMITTING", "xa,failed,rollback,succeed,ROLLED_BACK",
            "xa,failed,rollback,prepared,BROKEN",
            "xa,succeed,commit,prepared,BROKEN", "workflow,failed,action,failed,ROLLED_BACK",
            "workflow,failed,action,succeed,BROKEN"})
    void statusDependsOnTheMode(String type, String status, String op, String branch, Status expected)
            throws EngineException {
        answer("/", 200, Json.write(Map.of("transaction", Map.of("gid", "g", "trans_type", type, "status", status),
                "branches", List.of(Map.of("branch_id", "01", "op", op, "status", branch)))));
        assertThat(Engine.dtm(url).find("g").status()).isEqualTo(expected);
    }

    @Test
    void messageOfALateAttemptIsNotAborted() throws EngineException {
        answer("/", 200, Json.write(Map.of("transaction", Map.of("trans_type", "msg", "status", "prepared"))));
        assertThat(Engine.dtm(url).forbid("g", Mode.TCC)).isFalse();
    }

    @Test
    void readsFailOverButDeliveredWritesAreNotRepeated() throws EngineException {
        answer("/down", 503, "{}");
        answer("/up", 200, "{}");
        String cluster = url + "/down," + url + "/up";
        assertThat(Engine.dtm(cluster).find("g").status()).isEqualTo(Status.UNKNOWN);
        assertThat(new Http(cluster, "").postJson("/", "{}").status()).isEqualTo(503);
    }

    @ParameterizedTest
    @CsvSource({"false,false,aborting,false,false", "true,true,aborting,false,false", "true,false,submitted,true,false",
            "true,false,aborting,true,true"})
    void onlyAnUnusedPlaceholderIsAborted(boolean isPlaceholder, boolean hasBranch, String statusAfterAbort,
            boolean expectsAbort, boolean isBlocked) throws EngineException {
        AtomicBoolean isAborted = new AtomicBoolean();
        server.createContext("/", exchange -> {
            isAborted.compareAndSet(false, exchange.getRequestURI().getPath().endsWith("/abort"));
            send(exchange, 200, Json.write(Map.of("transaction",
                    Map.of("trans_type", "tcc", "status", isAborted.get() ? statusAfterAbort : "prepared",
                            "custom_data", isPlaceholder ? "{\"holdfast_placeholder\":true}" : ""),
                    "branches", hasBranch ? List.of(Map.of("op", "confirm")) : List.of())));
        });

        assertThat(Engine.dtm(url).forbid("g", Mode.TCC)).isEqualTo(isBlocked);
        assertThat(isAborted.get()).isEqualTo(expectsAbort);
    }

    @ParameterizedTest
    @CsvSource({"tcc,false,10,BROKEN", "tcc,false,30,COMMITTED", "msg,true,10,BROKEN", "msg,false,10,COMMITTED"})
    void commitThatDtmReadWithHiddenBranchesNeedsReview(String type, boolean wasRetried, int secondOfOther,
            Status expected) throws EngineException {
        answer("/api/dtmsvr/query", 200, """
                {"transaction": {"gid": "g1", "trans_type": "%s", "status": "succeed", "wait_result": %s,
                  "steps": [{}, {}], "create_time": "2026-01-01T00:00:00Z", "finish_time": "2026-01-01T00:00:20Z"},
                 "branches": [{"branch_id": "01"}]}""".formatted(type, wasRetried));
        answer("/api/dtmsvr/all", 200, """
                {"transactions": [{"gid": "g10", "create_time": "2026-01-01T00:00:%sZ"}], "next_position": "g10"}"""
                .formatted(secondOfOther));

        assertThat(Engine.dtm(url).find("g1").status()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"tcc,true,BROKEN", "saga,false,BROKEN", "tcc,false,COMMITTED"})
    void sagaThatCommittedAnEmptyPlaceholderNeedsReview(String type, boolean isPlaceholder, Status expected)
            throws EngineException {
        answer("/", 200, Json.write(Map.of("transaction", Map.of("trans_type", type, "status", "succeed",
                "custom_data", isPlaceholder ? "{\"holdfast_placeholder\":true}" : "",
                "steps", type.equals("saga") ? List.of(Map.of("action", "/pay")) : List.of()))));

        assertThat(Engine.dtm(url).find("g").status()).isEqualTo(expected);
    }
}
