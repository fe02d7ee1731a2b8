package io.holdfast.tests.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.testkit.OtlpReceiver;
import io.holdfast.testkit.OtlpReceiver.Span;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows mixed orders through the spans of the coordinator and the logs of the mall. */
@Tag("nightly")
@Timeout(600)
class MixedOrdersIT {

    private static final Pattern CALL = Pattern.compile("correlationId=(\\S+) gid=(\\S+) branch=(\\S+) (?!try)(\\w+):");
    private static final String ORDER_PREFIX = "mall-7-";

    @Test
    void thousandOrdersGiveThousandCompleteTraces(@TempDir Path directory) throws Exception {
        try (OtlpReceiver receiver = new OtlpReceiver()) {
            Map<String, String> environment = new HashMap<>(receiver.environment());
            environment.put("HOLDFAST_TRANSACTION_LOG_LEVEL", "DEBUG");
            // Without packaged jars, the server would inherit the log configuration of the tests.
            environment.put("JAVA_TOOL_OPTIONS", "-Dlogback.configurationFile=logback.xml");
            JsonNode report = DemoProcess.start(directory, environment, "--kinds=mixed", "--seconds=100", "--rate=10",
                    "--faults=off", "--kills=0", "--seed=7", "--keep-logs").awaitSuccess(Duration.ofMinutes(9));

            List<Span> spans = receiver.spans().stream().filter(span -> order(span).startsWith(ORDER_PREFIX)).toList();
            assertThat(receiver.orphans()).isEmpty();
            assertThat(spans.stream().collect(Collectors.groupingBy(Span::traceId)).values()).hasSize(1_000)
                    .allSatisfy(trace -> {
                        assertThat(trace).filteredOn(span -> span.parentId().isEmpty()).extracting(Span::name)
                                .containsExactly("saga begin");
                        assertThat(trace.stream().map(MixedOrdersIT::order).distinct()).hasSize(1);
                    });
            Path logs = directory.resolve("report.json.evidence");
            assertPhasesMatchRecords(spans, report, Files.readString(logs.resolve("services.log")));
            assertOneIdFindsAllLogs(spans, logs);
        }
    }

    private static void assertPhasesMatchRecords(List<Span> spans, JsonNode report, String serviceLog) {
        Set<String> traced = spans.stream().filter(span -> span.kind().equals("CLIENT"))
                .map(span -> Stream.of("txn.correlation_id", "txn.id", "txn.branch_id", "txn.phase")
                        .map(name -> span.attributes().getOrDefault(name, "")).collect(Collectors.joining(" ")))
                .collect(Collectors.toSet());
        assertThat(traced).isEqualTo(CALL.matcher(serviceLog).results()
                .map(call -> String.join(" ", call.group(1), call.group(2), call.group(3), call.group(4)))
                .filter(call -> call.startsWith(ORDER_PREFIX)).collect(Collectors.toSet()));
        assertThat(traced).filteredOn(call -> call.endsWith("-stock shelf confirm")).isNotEmpty()
                .hasSize(report.at("/details/effects/stock/CONFIRM").asInt());
    }

    /** Only an order with a coupon has a fourth action. */
    private static void assertOneIdFindsAllLogs(List<Span> spans, Path logs) throws IOException {
        Span last = spans.stream().filter(span -> span.name().equals("action 04")).findFirst().orElseThrow();
        String key = "correlationId=" + order(last) + " ";
        assertThat(grep(logs.resolve("gateway.log"), key) + grep(logs.resolve("services.log"), key))
                .contains("gateway", "order-service", "stock-service", "pay-service", "coupon-service", "branch=shelf");
        assertThat(grep(logs.resolve("coordinator.log"), "\"correlationId\":\"" + order(last) + "\""))
                .contains(last.traceId(), order(last) + "-stock");
    }

    private static String grep(Path log, String text) throws IOException {
        return Files.readAllLines(log).stream().filter(line -> line.contains(text)).collect(Collectors.joining("\n"));
    }

    private static String order(Span span) {
        return span.attributes().getOrDefault("txn.correlation_id", "");
    }
}
