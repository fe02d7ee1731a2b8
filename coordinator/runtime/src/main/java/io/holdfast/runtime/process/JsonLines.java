package io.holdfast.runtime.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.holdfast.engine.ErrorTexts;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/**
 * Log lines for log collectors: one flat JSON object each, of limited length and without credentials.
 * <p>
 * Messages of libraries about errors of clients (a broken connection, bytes that are not HTTP) are shortened, and repeated only once a
 * minute, with a count.
 */
public final class JsonLines extends EncoderBase<ILoggingEvent> {

    /** The logger of the audit log, whose lines are never treated as repetitions. */
    public static final String AUDIT_LOGGER = "audit";

    /** Container runtimes split lines that are longer than 16 KiB. */
    static final int MAX_BYTES = 16_000;
    private static final int MAX_CHARS = 4_000;
    private static final int MAX_MISTAKE_CHARS = 300;
    private static final int COMPARED_CHARS = 60;
    private static final Pattern NUMBER = Pattern.compile("\\d+");
    private static final JsonFactory JSON = new JsonFactory();
    private static final String OURS = "io.holdfast.";
    /** Any parameter of a URL may be a secret, whatever its name. */
    private static final Pattern QUERY = Pattern.compile("(://[^\\s?\"]{1,2048}+(?<!\\[)\\?)[^\\s\"]++");
    private static final byte[] NOTHING = {};
    /** Fields of every line; the key-value pairs of a message cannot replace them. */
    private static final Set<String> OWN_FIELDS = Set.of("timestamp", "level", "message", "loggerName", "threadName",
            "error", "stackTrace", "repeated");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final Repetitions repetitions = new Repetitions();

    /** A value that is written as a JSON array. */
    public record TextArray(List<String> values) {}

    /** Called by Logback. */
    public JsonLines() {
    }

    @Override
    public byte[] headerBytes() {
        return NOTHING;
    }

    @Override
    public byte[] footerBytes() {
        return NOTHING;
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        boolean isOurs = event.getLoggerName().startsWith(OURS) || event.getLoggerName().equals(AUDIT_LOGGER);
        // Below this level, libraries log the headers and bodies that they send.
        if (!isOurs && !event.getLevel().isGreaterOrEqual(Level.INFO)) {
            return NOTHING;
        }
        long repeated = isOurs ? 0 : repetitions.of(kindOf(event), event.getTimeStamp());
        if (repeated == Repetitions.NOT_NOW) {
            return NOTHING;
        }
        for (int chars = MAX_CHARS;; chars /= 2) {
            byte[] line = line(event, isOurs, repeated, chars).getBytes(StandardCharsets.UTF_8);
            if (line.length <= MAX_BYTES || chars < 2) {
                return line;
            }
        }
    }

    /** Messages that differ only in numbers, or after their beginning, count as equal: they often contain times and addresses. */
    private static String kindOf(ILoggingEvent event) {
        IThrowableProxy thrown = event.getThrowableProxy();
        String message = NUMBER.matcher(String.valueOf(event.getMessage())).replaceAll("#");
        return event.getLoggerName() + ' ' + message.substring(0, Math.min(message.length(), COMPARED_CHARS)) + ' '
                + (thrown == null ? "" : thrown.getClassName());
    }

    /** @param chars limit for each text */
    private static String line(ILoggingEvent event, boolean isOurs, long repeated, int chars) {
        IThrowableProxy thrown = event.getThrowableProxy();
        boolean isMistake = !isOurs && thrown != null && isMistakeOfOthers(thrown);
        int shortChars = Math.min(chars, MAX_MISTAKE_CHARS);
        StringWriter line = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(line)) {
            json.writeStartObject();
            json.writeStringField("timestamp", TIME.format(Instant.ofEpochMilli(event.getTimeStamp())));
            field(json, "level", event.getLevel(), chars);
            field(json, "message", event.getFormattedMessage(), isMistake ? shortChars : chars);
            for (KeyValuePair pair : Objects.requireNonNullElse(event.getKeyValuePairs(), List.<KeyValuePair>of())) {
                field(json, OWN_FIELDS.contains(pair.key) ? pair.key + "Given" : pair.key, pair.value, chars);
            }
            if (repeated > 0) {
                json.writeNumberField("repeated", repeated);
            }
            if (thrown != null) {
                field(json, "error", thrown.getClassName() + ": " + thrown.getMessage(), shortChars);
                if (!isMistake) {
                    field(json, "stackTrace", ThrowableProxyUtil.asString(thrown), chars);
                }
            }
            field(json, "loggerName", event.getLoggerName(), chars);
            field(json, "threadName", event.getThreadName(), chars);
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return line + "\n";
    }

    private static void field(JsonGenerator json, String name, @Nullable Object value, int chars) throws IOException {
        json.writeFieldName(name);
        switch (value) {
            case Integer number -> json.writeNumber(number);
            case Long number -> json.writeNumber(number);
            case Boolean flag -> json.writeBoolean(flag);
            case TextArray(List<String> values) -> json.writeArray(
                    values.stream().map(text -> clipped(text, chars)).toArray(String[]::new), 0, values.size());
            case null, default -> json.writeString(clipped(withoutCredentials(String.valueOf(value)), chars));
        }
    }

    private static String withoutCredentials(String text) {
        return ErrorTexts.redact(text.indexOf('?') < 0 ? text : QUERY.matcher(text).replaceAll("$1***"));
    }

    /** Keeps the end too: in a stack trace it shows the root cause. */
    private static String clipped(String text, int chars) {
        if (text.length() <= chars) {
            return text;
        }
        int end = chars / 3;
        return text.substring(0, chars - end) + " ... " + text.substring(text.length() - end);
    }

    /** Whether the error comes from a client: a broken connection or invalid bytes. The client does not read this log. */
    private static boolean isMistakeOfOthers(IThrowableProxy thrown) {
        Throwable cause = thrown instanceof ThrowableProxy proxy ? proxy.getThrowable() : null;
        while (cause != null) {
            if (cause instanceof IOException || cause instanceof IllegalArgumentException
                    || cause.getClass().getName().startsWith("io.netty.handler.")) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }
}
