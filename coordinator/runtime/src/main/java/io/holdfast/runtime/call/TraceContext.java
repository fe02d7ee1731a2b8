package io.holdfast.runtime.call;

import com.linecorp.armeria.common.RequestHeaders;
import io.holdfast.core.Attributes;
import io.holdfast.core.Attributes.Header;
import io.opentelemetry.api.trace.SpanContext;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The trace headers of a request or a transaction, as received; absent ones are empty. Malformed values are not propagated, and never
 * cause a request to fail.
 *
 * @param requestId the value of {@code X-Trace-ID}
 */
public record TraceContext(String traceparent, String tracestate, String baggage, String requestId) {

    public static final TraceContext NONE = new TraceContext("", "", "", "");
    public static final String TRACESTATE = "tracestate";

    /** The length of a trace state that W3C asks every system to pass on. */
    private static final int MAX_STATE_CHARS = 512;
    private static final int LARGE_MEMBER_CHARS = 128;
    private static final Pattern REQUEST_ID = Pattern.compile("[\\x21-\\x7e]{1,128}");
    /** With more headers of the client, the trace headers could exceed the limits of a transaction. */
    private static final int MAX_OTHER_HEADERS = 32;
    private static final int MAX_OTHER_CHARS = 8 << 10;

    public static TraceContext of(RequestHeaders request) {
        return new TraceContext(request.get(Traceparent.HEADER, ""), joined(request, TRACESTATE),
                joined(request, Baggage.HEADER), request.get(Traceparent.TRACE_ID_HEADER, ""));
    }

    public static TraceContext of(Attributes stored) {
        List<Header> headers = stored.headers();
        return new TraceContext(stored.traceparent(), header(headers, TRACESTATE),
                header(headers, Baggage.HEADER), header(headers, Traceparent.TRACE_ID_HEADER));
    }

    /** Takes the missing values from {@code fallback}. A trace state stays with its own traceparent. */
    public TraceContext or(TraceContext fallback) {
        if (equals(NONE)) {
            return fallback;
        }
        TraceContext trace = Traceparent.parse(traceparent) == null ? fallback : this;
        return new TraceContext(trace.traceparent, trace.tracestate, baggage.isEmpty() ? fallback.baggage : baggage,
                requestId.isEmpty() ? fallback.requestId : requestId);
    }

    /** Uses {@code gid} as the correlation id, unless it is empty or the baggage has one. */
    public TraceContext nestedIn(String gid) {
        return gid.isEmpty()
                ? this
                : new TraceContext(traceparent, tracestate, Baggage.correlated(baggage, gid), requestId);
    }

    /** Returns the traceparent, or that of a new trace if there is none. */
    public String traceparentOrNew() {
        return Traceparent.of(traceparent, requestId.isEmpty() ? null : requestId).header();
    }

    /** Returns the span that the headers identify, with its trace state; the invalid context if there is none. */
    public SpanContext span() {
        return W3cFormats.readSpan(traceparent, tracestate);
    }

    /** Adds trace state, baggage and request id to the headers for participants. Headers that the client has set take precedence. */
    public List<Header> addedTo(List<Header> headers) {
        if (tracestate.isEmpty() && baggage.isEmpty() && requestId.isEmpty()) {
            return headers;
        }
        boolean hasCapacity = headers.size() <= MAX_OTHER_HEADERS && headers.stream()
                .mapToInt(one -> one.name().length() + one.value().length()).sum() <= MAX_OTHER_CHARS;
        List<Header> all = new ArrayList<>(headers);
        String state = tracestate.isEmpty() ? "" : truncated(W3cFormats.write(span(), TRACESTATE));
        if (hasCapacity && header(headers, TRACESTATE).isEmpty() && !state.isEmpty()) {
            set(all, TRACESTATE, state);
        }
        if (hasCapacity && header(headers, Traceparent.TRACE_ID_HEADER).isEmpty()
                && REQUEST_ID.matcher(requestId).matches()) {
            set(all, Traceparent.TRACE_ID_HEADER, requestId);
        }
        String explicit = header(headers, Baggage.HEADER);
        // Tenant checks and flow rules depend on the enclosing transactions, so their gids are always kept.
        String merged = Baggage.withEnclosingIds(
                explicit.isEmpty() && hasCapacity ? Baggage.otherMembers(baggage) : explicit, baggage);
        if (!merged.equals(explicit)) {
            set(all, Baggage.HEADER, merged);
        }
        return all;
    }

    /** Removes whole members as W3C specifies: first the large ones, and then from the end. */
    private static String truncated(String state) {
        List<String> members = new ArrayList<>(List.of(state.split(",", -1)));
        while (String.join(",", members).length() > MAX_STATE_CHARS) {
            members.remove(members.reversed().stream().filter(member -> member.length() > LARGE_MEMBER_CHARS)
                    .findFirst().orElse(members.getLast()));
        }
        return String.join(",", members);
    }

    /** Adds a header to a mutable list, replacing any with the same name. */
    public static void set(List<Header> headers, String name, String value) {
        headers.removeIf(header -> header.name().equalsIgnoreCase(name));
        headers.add(new Header(name, value));
    }

    public static String header(List<Header> headers, String name) {
        for (int i = headers.size() - 1; i >= 0; i--) {
            if (headers.get(i).name().equalsIgnoreCase(name)) {
                return headers.get(i).value();
            }
        }
        return "";
    }

    private static String joined(RequestHeaders request, String name) {
        return request.contains(name) ? String.join(",", request.getAll(name)) : "";
    }
}
