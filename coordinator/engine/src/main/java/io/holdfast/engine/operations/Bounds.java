package io.holdfast.engine.operations;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Ids;
import io.holdfast.api.internal.MessageLabels;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.Attributes.Label;
import io.holdfast.core.Payload;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;

/** The allowed values of requests, for both native interfaces. docs/reference/api.md lists the numbers. */
public final class Bounds {

    public static final int MAX_GID_CHARS = Ids.MAX_CHARS;
    public static final int MAX_REASON_CHARS = 1_024;
    public static final int MAX_ACTOR_CHARS = 128;
    public static final int MAX_PAYLOAD_BYTES = 1 << 20;
    /** The size limit of a whole request, unless a server is configured otherwise. */
    public static final int DEFAULT_MAX_REQUEST_BYTES = 8 << 20;
    public static final int MAX_TRY_RESULT_BYTES = 64 << 10;
    public static final int MAX_WORKFLOW_RESULT_BYTES = 64 << 10;
    /** For the timeout of a wait, and the delay of a message: a hundred years. */
    public static final long MAX_DELAY_MILLIS = 36_600L * 86_400_000;
    /** Limit for the gids of a heartbeat, and for the transactions of a page or of an operator's order. */
    public static final int MAX_AT_ONCE = 1_000;
    public static final int DEFAULT_PAGE = 100;
    public static final int DEFAULT_DEADLINE_MILLIS = 30_000;
    /** 366 days. */
    public static final long MAX_DEADLINE_MILLIS = 366L * 86_400_000;
    public static final int DEFAULT_WAIT_MILLIS = 30_000;
    /** Less than the time limit of any request, so that a wait ends with our own answer. */
    public static final int MAX_WAIT_MILLIS = 40_000;
    /** Long enough for a commit and its report, so that a healthy caller is not asked. */
    public static final int DEFAULT_CHECK_AFTER_MILLIS = 2_000;
    /** Nothing else releases the reservations of a caller that has crashed. */
    public static final int MAX_CHECK_AFTER_MILLIS = 3_600_000;
    static final int MAX_CALL_TIMEOUT_MILLIS = 3_600_000;
    static final int MAX_RETRY_MILLIS = 86_400_000;
    static final int MAX_RETRY_LIMIT = 1_000_000;

    private static final int MAX_CURSOR_CHARS = 64;
    private static final int MAX_LABELS = 16;
    private static final int MAX_LABEL_CHARS = 256;
    private static final int MAX_HEADERS = 64;
    private static final int MAX_HEADERS_CHARS = 16 << 10;
    private static final int MAX_KEY_CHARS = 128;
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9_.:-]{1,128}");
    private static final String ID_ALLOWED = "1 to 128 characters of A-Z a-z 0-9 _ . : -";
    private static final String GID_ALLOWED = "1 to 128 characters, without control characters, leading or trailing"
            + " spaces, or .. as a path segment";
    private static final Pattern LABEL_NAME = Pattern.compile("[A-Za-z0-9_.-]{1,64}");
    private static final Pattern HEADER_NAME = Pattern.compile("[A-Za-z0-9!#$%&'*+.^_`|~-]{1,128}");
    private static final Pattern HEADER_VALUE = Pattern.compile("[\\t\\x20-\\x7e]*");
    private static final Set<String> FRAMING = Set.of("host", "content-length", "transfer-encoding", "connection",
            "keep-alive", "proxy-connection", "proxy-authenticate", "proxy-authorization", "te", "trailer", "upgrade",
            "expect", "http2-settings", "traceparent");

    private Bounds() {
    }

    /** Checks the gid of a new transaction by the rule that the Java client and the fences apply. */
    static String newGid(String gid) {
        String problem = Ids.gidProblem(gid);
        if (!problem.isEmpty()) {
            throw new ApiProblem(ErrorCode.INVALID, "field gid " + problem, GID_ALLOWED, null);
        }
        return gid;
    }

    /** Checks that a gid needs no escaping in a URL path, as the OpenAPI document requires of new transactions. */
    public static String pathSafeGid(String gid) {
        newId("gid", gid);
        if (!Ids.gidProblem(gid).isEmpty()) {
            throw ApiProblem.field("gid", ApiProblem.shown(gid), ID_ALLOWED + ", but not . or ..");
        }
        return gid;
    }

    /** Checks an id that this interface creates, by a stricter rule than {@link Ids}. */
    static String newId(String name, String id) {
        if (!ID.matcher(id).matches()) {
            throw ApiProblem.field(name, ApiProblem.shown(id), ID_ALLOWED);
        }
        return id;
    }

    /** Checks the gid of an existing transaction, which may come from another interface with other rules. */
    public static String knownGid(String name, String gid) {
        return text(name, gid, 1, MAX_GID_CHARS);
    }

    /** Checks the length of a list cursor; the engine checks its value. */
    public static void cursor(String cursor) {
        if (cursor.length() > MAX_CURSOR_CHARS) {
            throw ApiProblem.invalidCursor(cursor);
        }
    }

    static String businessKey(String key) {
        return key.isEmpty() ? key : text("businessKey", key, 1, MAX_KEY_CHARS);
    }

    /** Checks a text without control characters. */
    public static String text(String name, String text, int leastChars, int mostChars) {
        if (text.length() < leastChars || text.length() > mostChars || text.chars().anyMatch(Character::isISOControl)) {
            throw ApiProblem.field(name, ApiProblem.shown(text),
                    leastChars + " to " + mostChars + " characters, without control characters");
        }
        return text;
    }

    /** Checks a text for people, which may contain line breaks. */
    public static String prose(String name, String text, int mostChars) {
        if (text.length() > mostChars) {
            throw ApiProblem.field(name, "a string of " + text.length() + " characters",
                    "at most " + mostChars + " characters");
        }
        return text;
    }

    /** Checks a number, for example of milliseconds. */
    public static long number(String name, long value, long least, long most) {
        if (value < least || value > most) {
            throw ApiProblem.field(name, Long.toString(value), "a whole number from " + least + " to " + most);
        }
        return value;
    }

    /** Checks the fields {@code from} and {@code to} of a filter, in which 0 means no limit. */
    public static void timeRange(String prefix, long fromWallMillis, long toWallMillis) {
        if (toWallMillis != 0 && fromWallMillis > toWallMillis) {
            throw ApiProblem.field(prefix + "from", "later than " + prefix + "to",
                    "a time at or before " + prefix + "to");
        }
    }

    static void count(String name, int count, int most) {
        if (count > most) {
            throw ApiProblem.tooLarge(name, count + " elements", "at most " + most + " elements");
        }
    }

    public static Payload payload(String name, byte[] bytes, int mostBytes) {
        if (bytes.length > mostBytes) {
            throw ApiProblem.tooLarge(name, bytes.length + " bytes", "at most " + mostBytes + " bytes");
        }
        return Payload.of(bytes);
    }

    static List<Label> labels(List<Label> labels) {
        boolean isMarked = labels.stream().anyMatch(label -> label.name().equals(MessageLabels.AFTER_COMMIT));
        count("labels", labels.size() - (isMarked ? 1 : 0), MAX_LABELS);
        for (Label label : labels) {
            if (!LABEL_NAME.matcher(label.name()).matches()) {
                throw ApiProblem.field("labels", "the name " + ApiProblem.shown(label.name()),
                        "names of 1 to 64 characters of A-Z a-z 0-9 _ . -");
            }
            text("labels." + label.name(), label.value(), 0, MAX_LABEL_CHARS);
        }
        return labels;
    }

    /** Checks headers: they must not change how a request is framed or routed, nor replace our own headers. */
    public static List<Header> headers(List<Header> headers) {
        count("headers", headers.size(), MAX_HEADERS);
        for (Header header : headers) {
            String lower = header.name().toLowerCase(Locale.ROOT);
            if (!HEADER_NAME.matcher(header.name()).matches() || FRAMING.contains(lower)
                    || lower.startsWith("holdfast-") || lower.startsWith("grpc-")) {
                throw ApiProblem.field("headers", "the name " + ApiProblem.shown(header.name()),
                        "a header name of 1 to 128 token characters; not holdfast-*, grpc-* or traceparent, and none"
                                + " that frames or routes a request");
            }
            if (!HEADER_VALUE.matcher(header.value()).matches()) {
                throw ApiProblem.field("headers." + header.name(), "malformed",
                        "visible ASCII characters, spaces and tabs");
            }
        }
        int chars = sum(headers, header -> header.name().length() + header.value().length());
        if (chars > MAX_HEADERS_CHARS) {
            throw ApiProblem.tooLarge("headers", chars + " characters", "at most " + MAX_HEADERS_CHARS + " characters");
        }
        return headers;
    }

    private static int sum(List<Header> headers, ToIntFunction<Header> chars) {
        return headers.stream().mapToInt(chars).sum();
    }
}
