package io.holdfast.admission.audit;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.runtime.process.JsonLines;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class AuditLogTest {

    private final Logger logger = (Logger) LoggerFactory.getLogger("audit");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private Instant now = Instant.EPOCH;
    private final AuditLog audit = new AuditLog(() -> now);

    @BeforeEach
    void capture() {
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void release() {
        logger.detachAppender(lines);
    }

    @Test
    void tenRefusalsPerSecondAndTokenAreWritten() {
        for (int i = 0; i < 50; i++) {
            audit.refused(new AuditEvent("here", "ops", null, "settle", List.of(), ""), "forbidden");
            audit.refused(new AuditEvent("here", null, null, "settle", List.of(), ""), "unknown token");
            now = now.plusMillis(40);
        }

        assertThat(lines.list).hasSize(40);
        assertThat(audit.suppressed()).isEqualTo(60);
    }

    @Test
    void largeBatchLosesNoGid() throws IOException {
        List<String> gids = IntStream.range(0, 200).mapToObj("\"%0127d"::formatted).toList();
        audit.started(new AuditEvent("here", "ops", "ann", "settle", gids, "first\nsecond")).join();

        JsonLines encoder = new JsonLines();
        List<String> written = new ArrayList<>();
        for (ILoggingEvent line : lines.list) {
            new ObjectMapper().readTree(encoder.encode(line)).path("gids").forEach(gid -> written.add(gid.asText()));
        }
        assertThat(written).isEqualTo(gids);
    }
}
