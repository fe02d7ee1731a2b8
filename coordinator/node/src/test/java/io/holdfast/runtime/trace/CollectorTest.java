package io.holdfast.runtime.trace;

import static io.holdfast.testkit.Conditions.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** What the {@code OTEL_*} variables make a collector receive, and what they leave in the log. */
class CollectorTest {

    private static final String ENDPOINT = "OTEL_EXPORTER_OTLP_ENDPOINT";

    private final Queue<String> log = new ConcurrentLinkedQueue<>();
    private final Logger serverLog = (Logger) LoggerFactory.getLogger("io.holdfast.runtime.trace");
    private final java.util.logging.Logger sdkLog = java.util.logging.Logger.getLogger("io.opentelemetry");
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            log.add(event.getFormattedMessage() + event.getKeyValuePairs());
        }
    };
    private final Handler handler = new java.util.logging.StreamHandler() {
        @Override
        public synchronized void publish(LogRecord line) {
            log.add(line.getMessage() + line.getThrown());
        }
    };

    @BeforeEach
    void captureLog() {
        appender.start();
        serverLog.addAppender(appender);
        sdkLog.addHandler(handler);
    }

    @AfterEach
    void releaseLog() {
        serverLog.detachAppender(appender);
        sdkLog.removeHandler(handler);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HEADERS         | Authorization=Basic s3cret%0Amore
            HEADERS         | Bearer s3cret==
            TRACES_HEADERS  | s3cret=%zz
            ENDPOINT        | u:s3cret@127.0.0.1:1
            ENDPOINT        | http://u:s3cret/x@127.0.0.1:1
            TRACES_ENDPOINT | http://127.0.0.1:1/v1/traces?key=s3cret
            """)
    void anInvalidVariableIsNamedButNotQuoted(String name, String value) {
        Map<String, String> environment = new HashMap<>(Map.of(ENDPOINT, "http://127.0.0.1:1"));
        environment.put("OTEL_EXPORTER_OTLP_" + name, value);

        try (Tracing tracing = Tracing.from(environment, new SimpleMeterRegistry(), InstantSource.system())) {
            assertThat(tracing.isEnabled()).isFalse();
        }
        assertThat(log.toString()).contains("OTEL_EXPORTER_OTLP_" + name).doesNotContain("s3cret");
    }

    @ParameterizedTest
    @CsvSource({"OTEL_TRACES_EXPORTER, NONE, false", "OTEL_SDK_DISABLED, TRUE, false", "OTEL_TRACES_SAMPLER, '', true",
            "OTEL_TRACES_SAMPLER, ALWAYS_ON, true", "OTEL_EXPORTER_OTLP_PROTOCOL, HTTP/PROTOBUF, true"})
    void namesIgnoreCaseAndEmptyMeansUnset(String name, String value, boolean isEnabled) {
        try (Tracing tracing = Tracing.from(Map.of(ENDPOINT, "http://127.0.0.1:1", name, value),
                new SimpleMeterRegistry(), InstantSource.system())) {
            assertThat(tracing.isEnabled()).isEqualTo(isEnabled);
        }
        assertThat(log.toString()).doesNotContain("invalid");
    }

    @Test
    void aShareOfUuidsIsExportedOverPlainHttpWithCredentialsThatStayOutOfTheLog(@TempDir Path data) throws Exception {
        Queue<Headers> exports = new ConcurrentLinkedQueue<>();
        HttpServer collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                exports.add(exchange.getRequestHeaders());
                exchange.sendResponseHeaders(401, 0);
                exchange.getResponseBody().write("wrong password s3cret".getBytes(StandardCharsets.UTF_8));
            }
        });
        collector.start();
        try (TracedServer server = new TracedServer(data,
                Map.of(ENDPOINT, "http://shop:s3cret%2F+@127.0.0.1:" + collector.getAddress().getPort(),
                        "OTEL_BSP_SCHEDULE_DELAY", "20", "OTEL_TRACES_SAMPLER", "traceidratio",
                        "OTEL_TRACES_SAMPLER_ARG", "0.25"))) {
            for (int n = 0; n < 40; n++) {
                server.post("/api/v1/transactions",
                        "{'gid':'g" + n
                                + "','mode':'saga','branches':[{'branchId':'a','action':'@200','compensate':'@200'}]}",
                        "X-Trace-ID", UUID.nameUUIDFromBytes(new byte[]{(byte) n}).toString().replace("-", ""));
            }
            eventually(() -> server.calls.size() == 40);
            long sampled = server.calls.stream().filter(call -> call.getFirst("traceparent").endsWith("-01")).count();

            assertThat(sampled).isBetween(4L, 18L);
            eventually(() -> server.counted("failed") == 2 * sampled);
        } finally {
            collector.stop(0);
        }
        assertThat(exports).isNotEmpty().allSatisfy(export -> {
            assertThat(export.getFirst("Upgrade")).isNull();
            assertThat(export.get("Authorization")).containsExactly("Basic c2hvcDpzM2NyZXQvKw==");
        });
        assertThat(log.toString()).contains("401").doesNotContain("s3cret");
    }
}
