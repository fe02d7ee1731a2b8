package io.holdfast.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.protocol.Answers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.logging.LogRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.event.KeyValuePair;

class JsonLinesTest {

    private static final String OURS = "io.holdfast.server.Example";
    private static final String LIBRARY = "com.example.Library";

    private final JsonLines lines = new JsonLines();
    private long nowMillis = 1_766_397_600_123L;

    @Test
    void aLineIsAFlatObjectWithATimeThatSaysItsZone() throws IOException {
        LoggingEvent event = event(OURS, "recovered \"all\"\n", null);
        event.addKeyValuePair(new KeyValuePair("entries", 17L));
        event.addKeyValuePair(new KeyValuePair("clean", true));
        event.addKeyValuePair(new KeyValuePair("node", "n1"));
        event.addKeyValuePair(new KeyValuePair("level", "of its own"));

        String line = text(event);

        assertThat(line).endsWith("}\n").doesNotContain("}\n{").hasLineCount(1);
        JsonNode json = Answers.JSON.readTree(line);
        assertThat(json).allMatch(JsonNode::isValueNode);
        assertThat(json.path("timestamp").asText()).isEqualTo("2025-12-22T10:00:00.123Z");
        assertThat(json.path("level").asText()).isEqualTo("WARN");
        assertThat(json.path("message").asText()).isEqualTo("recovered \"all\"\n");
        assertThat(json.path("loggerName").asText()).isEqualTo(OURS);
        assertThat(json.path("entries").isIntegralNumber()).isTrue();
        assertThat(json.path("clean").isBoolean()).isTrue();
        assertThat(json.path("node").asText()).isEqualTo("n1");
        assertThat(json.path("levelGiven").asText()).isEqualTo("of its own");
    }

    @Test
    void noFieldContainsACredentialAndLibrariesLogNoTraffic() {
        LoggingEvent event = event(OURS, "cannot reach https://u:S3CRET@h",
                new IOException("GET http://h/keys?k=S3CRET"));
        event.addKeyValuePair(new KeyValuePair("why", "jdbc:h2:mem;password=S3CRET"));
        assertThat(text(event)).contains("http://h/keys?***").doesNotContain("S3CRET");

        LoggingEvent frame = new LoggingEvent();
        frame.setLoggerName(LIBRARY);
        frame.setLevel(Level.DEBUG);
        assertThat(text(frame)).isEmpty();
    }

    @Test
    void aStackTraceIsOneFieldAndTheLineStaysShort() throws IOException {
        Throwable cause = new IllegalStateException("the first cause");
        for (int i = 0; i < 50; i++) {
            cause = new IllegalStateException("wrapped \u0001\ud800" + "ä".repeat(200), cause);
        }

        String line = text(event(OURS, "€".repeat(100_000), cause));

        assertThat(line.getBytes(StandardCharsets.UTF_8)).hasSizeLessThanOrEqualTo(JsonLines.MAX_BYTES);
        JsonNode json = Answers.JSON.readTree(line);
        assertThat(json.path("error").asText()).startsWith("java.lang.IllegalStateException: wrapped");
        assertThat(json.path("stackTrace").asText()).contains("JsonLinesTest", "the first cause");
    }

    @Test
    void theMistakesOfOthersAreShortAndComeOnceAMinuteWithTheirNumber() throws IOException {
        Throwable mistake = new RuntimeException("not HTTP", new IOException("garbage ".repeat(1_000)));

        String first = text(event(LIBRARY, "a connection failed", mistake));
        assertThat(first).hasSizeLessThan(1_000).doesNotContain("stackTrace", "repeated");
        for (int i = 0; i < 5; i++) {
            assertThat(text(event(LIBRARY, "a connection failed", mistake))).isEmpty();
        }
        assertThat(text(event(LIBRARY, "something else", null))).isNotEmpty();
        nowMillis += 60_000;

        assertThat(Answers.JSON.readTree(text(event(LIBRARY, "a connection failed", mistake))).path("repeated").asInt())
                .isEqualTo(5);
        assertThat(text(event(LIBRARY, "a bug", new IllegalStateException()))).contains("stackTrace");
    }

    @Test
    void numbersInAMessageDoNotMakeItAnother() {
        assertThat(text(event(LIBRARY, "failed (repeated 32 times in 5.040 s)", null))).isNotEmpty();
        assertThat(text(event(LIBRARY, "failed (repeated 7 times in 5.001 s)", null))).isEmpty();
    }

    @Test
    void whatLibrariesTellTheLoggingOfJavaIsOneOfOurLines() {
        ListAppender<ILoggingEvent> said = new ListAppender<>();
        said.start();
        Logger log = (Logger) LoggerFactory.getLogger(LIBRARY);
        log.addAppender(said);
        LogRecord record = new LogRecord(java.util.logging.Level.SEVERE, "a port is closed");
        record.setLoggerName(LIBRARY);

        new JavaLogging.ToOurLog().publish(record);

        log.detachAppender(said);
        assertThat(said.list).singleElement().satisfies(event -> {
            assertThat(event.getLevel()).isEqualTo(Level.ERROR);
            assertThat(event.getMessage()).isEqualTo("a port is closed");
        });
    }

    @Test
    void whatWeSayIsNeverLeftOut() {
        assertThat(text(event(OURS, "the same", null))).isNotEmpty();
        assertThat(text(event(OURS, "the same", null))).isNotEmpty();
    }

    private LoggingEvent event(String logger, String message, @Nullable Throwable thrown) {
        LoggingEvent event = new LoggingEvent("", new LoggerContext().getLogger(logger), Level.WARN, message, thrown,
                new Object[0]);
        event.setTimeStamp(nowMillis);
        return event;
    }

    private String text(LoggingEvent event) {
        return new String(lines.encode(event), StandardCharsets.UTF_8);
    }
}
