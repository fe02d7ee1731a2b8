package io.holdfast.runtime.call;

import static io.opentelemetry.api.baggage.Baggage.builder;

import io.holdfast.engine.Participants.Call;
import java.util.Arrays;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Holdfast's members of W3C baggage, such as {@value #CORRELATION_ID}, the gid of the outermost transaction. Members are converted one at a
 * time, because the propagator would sort them, and would drop these ids from a header that exceeds its limits.
 */
public final class Baggage {

    public static final String HEADER = "baggage";
    public static final String CORRELATION_ID = "txn.correlation_id";
    /** The transaction that makes a call, unless it is the outermost one. */
    private static final String PARENT_ID = "txn.parent_id";

    /** Many HTTP servers reject more than 8 KiB of headers, and a rejected Confirm would be retried forever. */
    private static final int MAX_CHARS = 2_048;
    private static final int MAX_ID_CHARS = 128;
    /** W3C lets a receiver drop what follows 64 members, and the two ids come last. */
    private static final int MAX_OTHER_MEMBERS = 62;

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
                String id = value(member, name);
                if (id != null && !id.isEmpty() && id.codePointCount(0, id.length()) <= MAX_ID_CHARS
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
        String member = W3cFormats.write(builder().put(name, gid).build());
        return baggage.isBlank() ? member : baggage + "," + member;
    }

    /** The baggage to send with a call. An outermost transaction does not store its own gid as baggage. */
    public static String of(Call call) {
        String stored = TraceContext.header(call.headers(), HEADER);
        if (correlationId(stored, call.gid()).equals(call.gid())) {
            return correlated(stored, call.gid());
        }
        return with(Arrays.stream(stored.split(",", -1)).filter(member -> value(member, PARENT_ID) == null)
                .collect(Collectors.joining(",")), PARENT_ID, call.gid());
    }

    /** Returns the well-formed members that fit the limits, without the two ids. */
    static String otherMembers(String baggage) {
        StringJoiner kept = new StringJoiner(",");
        int count = 0;
        for (String given : baggage.split(",", -1)) {
            String member = W3cFormats
                    .write(W3cFormats.readBaggage(given).toBuilder().remove(CORRELATION_ID).remove(PARENT_ID).build());
            if (!member.isEmpty() && kept.length() + member.length() < MAX_CHARS) {
                kept.add(member);
                if (++count == MAX_OTHER_MEMBERS) {
                    break;
                }
            }
        }
        return kept.toString();
    }

    private static @Nullable String value(String member, String name) {
        return member.contains(name) ? W3cFormats.readBaggage(member).getEntryValue(name) : null;
    }
}
