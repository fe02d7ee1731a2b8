package io.holdfast.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.RequestHeaders;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Selects the trace headers of a request that fit into its {@code branch_headers}, the only headers that dtm sends to participants. */
final class DtmTraceHeaders {

    private static final String TRACEPARENT = "traceparent";
    private static final String TRACESTATE = "tracestate";
    private static final String BAGGAGE = "baggage";
    private static final String TRACE_ID = "x-trace-id";
    private static final String CORRELATION = "txn.correlation_id=";
    /** dtm stores the headers as JSON together with seven other options, which take at most this much. */
    private static final int OTHER_OPTIONS_CHARS = 250;
    /** Keeps the transaction within Holdfast's limits, so that it can be taken over. */
    private static final int MAX_CLIENT_HEADERS = 32;
    private static final int MAX_OPTIONS_CHARS = 4096;
    /** Far below the size at which dtm or a gateway rejects a request. */
    private static final int MAX_BODY_BYTES = 512 << 10;
    private static final Pattern PRINTABLE = Pattern.compile("[!-~]([ -~]*[!-~])?");

    private final JsonNode explicit;
    private final Map<String, String> added = new LinkedHashMap<>();
    private int room;

    private DtmTraceHeaders(JsonNode explicit, int optionsLength) {
        this.explicit = explicit;
        room = Math.min(optionsLength, MAX_OPTIONS_CHARS) - OTHER_OPTIONS_CHARS - explicit.properties().stream()
                .mapToInt(header -> storedLength(header.getKey(), header.getValue().asText())).sum();
    }

    /**
     * Returns the request to send to dtm. A submit needs the headers too, because dtm makes the first calls with the options of that request.
     *
     * @param optionsLength the length of dtm's column {@code options}; 0 leaves every request unchanged
     */
    static AggregatedHttpRequest propagate(Call call, int optionsLength) {
        RequestHeaders given = call.request().headers();
        if (optionsLength == 0 || (call.operation() != Operation.PREPARE && call.operation() != Operation.SUBMIT)
                || !(given.contains(TRACEPARENT) || given.contains(BAGGAGE) || given.contains(TRACE_ID))) {
            return call.request();
        }
        JsonNode explicit = call.field(BranchHeaders.FIELD);
        if (call.gid().isEmpty() || explicit.size() > MAX_CLIENT_HEADERS
                || call.request().content().length() > MAX_BODY_BYTES) {
            return call.request();
        }
        Map<String, String> selected = new DtmTraceHeaders(explicit, optionsLength).select(given, call.gid());
        return selected.isEmpty() ? call.request() : BranchHeaders.add(call, selected);
    }

    private Map<String, String> select(RequestHeaders given, String gid) {
        boolean hasParent = offer(TRACEPARENT, given.get(TRACEPARENT, ""));
        offer(TRACE_ID, given.get(TRACE_ID, ""));
        String baggage = String.join(",", given.getAll(BAGGAGE));
        Optional<String> inherited = Arrays.stream(baggage.split(",", -1)).map(String::strip)
                .filter(member -> member.startsWith(CORRELATION)).findFirst();
        String correlation = inherited
                .orElseGet(() -> CORRELATION + URLEncoder.encode(gid, StandardCharsets.UTF_8).replace("+", "%20"));
        if (baggage.isEmpty() || !offer(BAGGAGE, inherited.isPresent() ? baggage : baggage + "," + correlation)) {
            offer(BAGGAGE, correlation);
        }
        if (hasParent) {
            offer(TRACESTATE, String.join(",", given.getAll(TRACESTATE)));
        }
        return added;
    }

    private boolean offer(String name, String value) {
        int length = storedLength(name, value);
        // dtm searches responses for its result words, and a participant may echo a header.
        if (length > room || !PRINTABLE.matcher(value).matches() || value.contains("FAILURE")
                || value.contains("ONGOING")
                || explicit.properties().stream().anyMatch(header -> header.getKey().equalsIgnoreCase(name))) {
            return false;
        }
        added.put(name, value);
        room -= length;
        return true;
    }

    /** Returns an upper bound for a member in Go's JSON encoding, where an escape takes up to six characters. */
    private static int storedLength(String name, String value) {
        return "'':'',".length()
                + (name + value).chars().map(c -> c < ' ' || c > '~' || "\"\\<>&".indexOf(c) >= 0 ? 6 : 1).sum();
    }
}
