package io.holdfast.server.participant;

import io.holdfast.engine.Participants.Call;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads and writes W3C baggage and its member {@value #CORRELATION_ID}, the gid of the outermost transaction. */
public final class Baggage {

    public static final String HEADER = "baggage";
    public static final String CORRELATION_ID = "txn.correlation_id";
    /** The transaction that makes a call, unless it is the outermost one. */
    private static final String PARENT_ID = "txn.parent_id";

    /** Many HTTP servers reject more than 8 KiB of headers, and a rejected Confirm would be retried forever. */
    private static final int MAX_CHARS = 2_048;
    private static final int MAX_ID_CHARS = 128;
    private static final Pattern MEMBER = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+[ \\t]*=[\\t\\x20-\\x7e]*");

    private Baggage() {
    }

    /** Returns the correlation id in {@code baggage}, or {@code fallback} if it has no valid one. */
    public static String correlationId(String baggage, String fallback) {
        return id(baggage, CORRELATION_ID, fallback);
    }

    /** Returns the gid of the transaction whose call carried {@code baggage}; empty if it is unknown. */
    public static String parentId(String baggage) {
        return id(baggage, PARENT_ID, correlationId(baggage, ""));
    }

    private static String id(String baggage, String name, String fallback) {
        if (baggage.contains(name)) {
            for (String member : baggage.split(",", -1)) {
                String id = hasName(member, name) ? decodedValue(member) : "";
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
        return with(baggage, CORRELATION_ID, gid);
    }

    /** Adds the gids of the outermost and the enclosing transaction that {@code source} names and {@code baggage} lacks. */
    static String withEnclosingIds(String baggage, String source) {
        String parent = id(source, PARENT_ID, "");
        String correlated = correlated(baggage, correlationId(source, parent));
        return parent.isEmpty() || !id(baggage, PARENT_ID, "").isEmpty()
                ? correlated
                : with(correlated, PARENT_ID, parent);
    }

    private static String with(String baggage, String name, String gid) {
        String member = name + "=" + URLEncoder.encode(gid, StandardCharsets.UTF_8).replace("+", "%20");
        return baggage.isBlank() ? member : baggage + "," + member;
    }

    /** The baggage to send with a call. An outermost transaction does not store its own gid as baggage. */
    public static String of(Call call) {
        String stored = TraceContext.header(call.headers(), HEADER);
        if (correlationId(stored, call.gid()).equals(call.gid())) {
            return correlated(stored, call.gid());
        }
        return with(Arrays.stream(stored.split(",", -1)).filter(member -> !hasName(member, PARENT_ID))
                .collect(Collectors.joining(",")), PARENT_ID, call.gid());
    }

    /** Returns the well-formed members that fit the size limit, without the correlation id. */
    static String otherMembers(String baggage) {
        StringJoiner kept = new StringJoiner(",");
        for (String given : baggage.split(",", -1)) {
            String member = given.strip();
            if (kept.length() + member.length() < MAX_CHARS && MEMBER.matcher(member).matches()
                    && !hasName(member, CORRELATION_ID)) {
                kept.add(member);
            }
        }
        return kept.toString();
    }

    private static boolean hasName(String member, String name) {
        int equals = member.indexOf('=');
        return equals > 0 && member.substring(0, equals).strip().equals(name);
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
