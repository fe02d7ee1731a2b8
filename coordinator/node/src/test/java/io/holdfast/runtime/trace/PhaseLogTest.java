package io.holdfast.runtime.trace;

import static io.holdfast.testkit.Conditions.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.holdfast.runtime.process.JsonLines;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("extended")
class PhaseLogTest {

    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";

    @Test
    void everyPhaseHasTheIdsOfItsTransactionWithoutACollector(@TempDir Path data) throws Exception {
        Queue<String> lines = new ConcurrentLinkedQueue<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(new String(new JsonLines().encode(event), StandardCharsets.UTF_8).replace('"', '\''));
            }
        };
        appender.start();
        Logger logger = (Logger) LoggerFactory.getLogger(PhaseLog.class);
        logger.setLevel(Level.DEBUG);
        logger.addAppender(appender);
        try (TracedServer server = new TracedServer(data, Map.of())) {
            server.post("/api/v1/transactions",
                    "{'gid':'inner','branches':[{'branchId':'shelf','confirm':'@200','cancel':'@200'}]}",
                    "traceparent", "00-" + TRACE + "-b7ad6b7169203331-01", "baggage", "txn.correlation_id=outer");
            server.post("/api/v1/transactions/inner/decision", "{'decision':'confirm'}");
            for (String phase : List.of("begin", "decide", "confirm")) {
                String fields = "'gid':'inner','correlationId':'outer','traceId':'" + TRACE + "','phase':'" + phase;
                eventually(() -> lines.stream().anyMatch(line -> line.contains(fields)));
            }
            assertThat(lines).filteredOn(line -> line.contains("'gid':'inner'")).hasSize(3);
        } finally {
            logger.detachAppender(appender);
            logger.setLevel(null);
        }
    }
}
