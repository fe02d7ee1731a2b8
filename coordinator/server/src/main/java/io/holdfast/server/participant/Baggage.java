package io.holdfast.server.participant;

import io.holdfast.engine.Participants.Call;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** Reads and writes W3C baggage and its member {@value #CORRELATION_ID}, the gid of the outermost transaction. */
public final class Baggage {

    public static final String HEADER = "baggage";
    public static final String CORRELATION_ID = "txn.correlation_id";

    /** Many HTTP servers reject more than 8 KiB of headers, and a rejected Confirm would be retried forever. */
    private static final int MAX_CHARS = 2_048;
    private static final int MAX_ID_CHARS = 128;
    private static final Pattern MEMBER = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+[ \\t]*=[\\t\\x20-\\x7e]*");

    private Baggage() {
    }

    /** Returns the correlation id in {@code baggage}, or {@code fallback} if it has no valid one. */
    public static String correlationId(String baggage, String fallback) {
        if (baggage.contains(CORRELATION_ID)) {
            for (String member : baggage.split(",", -1)) {
                String id = isCorrelationId(member) ? decodedValue(member) : "";
                if (!id.isEmpty() && id.codePointCount(0, id.length()) <= MAX_ID_CHARS
                        && id.chars().noneMatch(Character::isISOControl)) {
                    return id;
                }
            }
        }
        return fallback;
    }

    /** Adds {@code gid} as the correlation id, unless it is empty or the baggage already has one. */
    public static String correlated(String baggage, String gid) {
        if (gid.isEmpty() || !correlationId(baggage, "").isEmpty()) {
            return baggage;
        }
        String member = CORRELATION_ID + "=" + URLEncoder.encode(gid, StandardCharsets.UTF_8).replace("+", "%20");
        return baggage.isBlank() ? member : baggage + "," + member;
    }

    /** The baggage to send with a call. An outermost transaction does not store its own gid as baggage. */
    public static String of(Call call) {
        return correlated(TraceContext.header(call.headers(), HEADER), call.gid());
    }

    /** Returns the well-formed members that fit the size limit, without the correlation id. */
    static String otherMembers(String baggage) {
        StringJoiner kept = new StringJoiner(",");
        for (String given : baggage.split(",", -1)) {
            String member = given.strip();
            if (kept.length() + member.length() < MAX_CHARS && MEMBER.matcher(member).matches()
                    && !isCorrelationId(member)) {
                kept.add(member);
            }
        }
        return kept.toString();
    }

    private static boolean isCorrelationId(String member) {
        int equals = member.indexOf('=');
        return equals > 0 && member.substring(0, equals).strip().equals(CORRELATION_ID);
    }

    private static String decodedValue(String member) {
        String value = member.substring(member.indexOf('=') + 1).split(";", 2)[0].strip();
        try {
            return URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException malformed) {
            return "";
        }
    }
}
