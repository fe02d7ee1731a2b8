package io.holdfast.runtime.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.holdfast.engine.ErrorTexts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/**
 * Log lines for log collectors: one flat JSON object each, of limited length and without credentials.
 * <p>
 * Messages of libraries about errors of clients (a broken connection, bytes that are not HTTP) are shortened, and repeated only once a
 * minute, with a count. Logback calls this class under a lock.
 */
public final class JsonLines extends EncoderBase<ILoggingEvent> {

    /** The logger of the audit log, whose lines are never treated as repetitions. */
    public static final String AUDIT_LOGGER = "audit";

    /** Container runtimes split lines that are longer than 16 KiB. */
    static final int MAX_BYTES = 16_000;
    private static final int MAX_CHARS = 4_000;
    private static final int MAX_MISTAKE_CHARS = 300;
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
        long repeated = isOurs ? 0 : repetitions.of(event);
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

    /** @param chars limit for each text */
    private static String line(ILoggingEvent event, boolean isOurs, long repeated, int chars) {
        StringBuilder line = new StringBuilder(256).append("{\"timestamp\":\"")
                .append(TIME.format(Instant.ofEpochMilli(event.getTimeStamp()))).append('"');
        IThrowableProxy thrown = event.getThrowableProxy();
        boolean isMistake = !isOurs && thrown != null && isMistakeOfOthers(thrown);
        text(line, "level", event.getLevel().toString(), chars);
        text(line, "message", event.getFormattedMessage(), isMistake ? Math.min(chars, MAX_MISTAKE_CHARS) : chars);
        pairs(line, event.getKeyValuePairs(), chars);
        if (repeated > 0) {
            line.append(",\"repeated\":").append(repeated);
        }
        if (thrown != null) {
            text(line, "error", thrown.getClassName() + ": " + thrown.getMessage(), Math.min(chars, MAX_MISTAKE_CHARS));
            if (!isMistake) {
                text(line, "stackTrace", ThrowableProxyUtil.asString(thrown), chars);
            }
        }
        text(line, "loggerName", event.getLoggerName(), chars);
        text(line, "threadName", event.getThreadName(), chars);
        return line.append("}\n").toString();
    }

    private static void pairs(StringBuilder line, @Nullable List<KeyValuePair> pairs, int chars) {
        if (pairs == null) {
            return;
        }
        for (KeyValuePair pair : pairs) {
            String name = OWN_FIELDS.contains(pair.key) ? pair.key + "Given" : pair.key;
            switch (pair.value) {
                case Integer number -> line.append(",\"").append(name).append("\":").append(number);
                case Long number -> line.append(",\"").append(name).append("\":").append(number);
                case Boolean flag -> line.append(",\"").append(name).append("\":").append(flag);
                case TextArray array -> array(line, name, array.values(), chars);
                case null, default -> text(line, name, String.valueOf(pair.value), chars);
            }
        }
    }

    private static void array(StringBuilder line, String name, List<String> values, int chars) {
        line.append(",\"").append(name).append("\":[");
        for (int i = 0; i < values.size(); i++) {
            line.append(i == 0 ? "\"" : ",\"");
            JsonStringEncoder.getInstance().quoteAsString(clipped(values.get(i), chars), line);
            line.append('"');
        }
        line.append(']');
    }

    private static void text(StringBuilder line, String name, String value, int chars) {
        line.append(",\"").append(name).append("\":\"");
        JsonStringEncoder.getInstance().quoteAsString(clipped(withoutCredentials(value), chars), line);
        line.append('"');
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
