package io.holdfast.client.internal.link;

import io.holdfast.api.Ids;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/** Reads and edits the value of a W3C {@code baggage} header. */
public final class BaggageHeader {

    /** The member that holds the outermost gid. */
    public static final String CORRELATION_ID = "txn.correlation_id";

    private BaggageHeader() {
    }

    /** Returns {@code fallback} if the member is absent or not a valid gid. */
    public static String correlationId(String baggage, String fallback) {
        String member = baggage.isEmpty() ? null : members(baggage).get(CORRELATION_ID);
        if (member == null) {
            return fallback;
        }
        try {
            String id = URLDecoder.decode(member.split(";", 2)[0].strip().replace("+", "%2B"), StandardCharsets.UTF_8);
            return Ids.gidProblem(id).isEmpty() ? id : fallback;
        } catch (IllegalArgumentException malformed) {
            return fallback;
        }
    }

    /** Puts the correlation id first, so that it survives truncation. Of other members with the same name, the first is kept. */
    public static String withCorrelationId(String baggage, String id) {
        StringBuilder header = new StringBuilder(CORRELATION_ID).append('=')
                .append(URLEncoder.encode(id, StandardCharsets.UTF_8).replace("+", "%20"));
        Map<String, String> others = members(baggage);
        others.remove(CORRELATION_ID);
        others.forEach((name, value) -> header.append(',').append(name).append('=').append(value));
        return header.toString();
    }

    private static Map<String, String> members(String baggage) {
        Map<String, String> members = new LinkedHashMap<>();
        for (String member : baggage.split(",", -1)) {
            int equals = member.indexOf('=');
            if (equals > 0) {
                members.putIfAbsent(member.substring(0, equals).strip(), member.substring(equals + 1));
            }
        }
        return members;
    }
}
