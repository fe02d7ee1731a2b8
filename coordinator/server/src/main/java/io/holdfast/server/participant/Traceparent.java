package io.holdfast.server.participant;

import java.util.HexFormat;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A W3C trace context (https://www.w3.org/TR/trace-context/), version 00. Immutable and valid: malformed input never becomes a context, so
 * it is neither passed on nor logged.
 *
 * @param traceId 32 lower-case hex digits, not all zero
 * @param spanId  16 lower-case hex digits, not all zero
 * @param flags   01 if the trace is recorded, else 00
 */
public record Traceparent(String traceId, String spanId, String flags) {

    /** Names the request header of W3C. */
    public static final String HEADER = "traceparent";
    /** Names the older request header that carries a bare trace id. */
    public static final String TRACE_ID_HEADER = "x-trace-id";

    private static final int LENGTH = 55;
    /** Leaves room for additions of later versions; longer values are ignored. */
    private static final int MAX_LENGTH = 256;
    private static final Pattern FORMAT = Pattern
            .compile("([0-9a-f]{2})-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})(-.*)?");
    private static final Pattern TRACE_ID = Pattern.compile("[0-9a-fA-F]{32}");
    private static final String NO_TRACE = "0".repeat(32);
    private static final String NO_SPAN = "0".repeat(16);
    /** "holdfast" in ASCII. It is stored with transactions, so it must not change. */
    private static final String GENERATED_SPAN = "686f6c6466617374";
    private static final String SAMPLED = "01";
    private static final String NOT_SAMPLED = "00";

    /** The context in {@code header}; null if that is absent or not well-formed. */
    public static @Nullable Traceparent parse(@Nullable String header) {
        if (header == null || header.length() < LENGTH || header.length() > MAX_LENGTH) {
            return null;
        }
        if (header.length() == LENGTH && header.startsWith("00-") && isOurs(header)) {
            return new Traceparent(header.substring(3, 35), header.substring(36, 52), header.substring(53));
        }
        Matcher matcher = FORMAT.matcher(header);
        if (!matcher.matches() || matcher.group(1).equals("ff")
                || matcher.group(1).equals("00") && header.length() != LENGTH) {
            return null;
        }
        String traceId = matcher.group(2);
        String spanId = matcher.group(3);
        return traceId.equals(NO_TRACE) || spanId.equals(NO_SPAN)
                ? null
                : new Traceparent(traceId, spanId, known(matcher.group(4)));
    }

    /** As {@link #header} writes it. Each call has one, and the pattern costs more than all other headers together. */
    private static boolean isOurs(String header) {
        boolean hasTrace = false;
        boolean hasSpan = false;
        for (int i = 3; i < 52; i++) {
            char c = header.charAt(i);
            boolean isDigit = c >= '0' && c <= '9' || c >= 'a' && c <= 'f';
            if (i == 35 ? c != '-' : !isDigit) {
                return false;
            }
            hasTrace |= i < 35 && c != '0';
            hasSpan |= i > 35 && c != '0';
        }
        return hasTrace && hasSpan && (header.endsWith("-01") || header.endsWith("-00"));
    }

    /**
     * The context of a request: its {@code traceparent} if well-formed, else its {@code X-Trace-ID} if that is 32 hex digits,
     * else a new one.
     */
    public static Traceparent of(@Nullable String traceparent, @Nullable String bareTraceId) {
        Traceparent given = parse(traceparent);
        if (given != null) {
            return given;
        }
        if (bareTraceId != null && TRACE_ID.matcher(bareTraceId).matches() && !bareTraceId.equals(NO_TRACE)) {
            return new Traceparent(bareTraceId.toLowerCase(Locale.ROOT), GENERATED_SPAN, SAMPLED);
        }
        return new Traceparent(hex(nonZero()) + hex(nonZero()), GENERATED_SPAN, SAMPLED);
    }

    /** Keeps the one flag of this version; the flags of later versions may not be true for our spans. */
    private static String known(String flags) {
        return Integer.parseInt(flags, 16) % 2 == 1 ? SAMPLED : NOT_SAMPLED;
    }

    /** Whether the server generated this context for a request without one, so that no span has its id. */
    public boolean isGenerated() {
        return spanId.equals(GENERATED_SPAN);
    }

    /** The value of the header. */
    public String header() {
        return "00-" + traceId + "-" + spanId + "-" + flags;
    }

    private static long nonZero() {
        return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    }

    private static String hex(long value) {
        return HexFormat.of().toHexDigits(value);
    }
}
