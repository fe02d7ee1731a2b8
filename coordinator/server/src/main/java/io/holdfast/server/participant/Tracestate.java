package io.holdfast.server.participant;

import com.linecorp.armeria.common.RequestHeaders;
import io.holdfast.core.Attributes.Header;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The vendor data of a W3C trace context. It is passed on unchanged, among the headers of the transaction. */
public final class Tracestate {

    public static final String HEADER = "tracestate";

    /** The length that every system must support. */
    private static final int MAX_CHARS = 512;
    private static final int MAX_MEMBERS = 32;
    private static final Pattern MEMBER = Pattern
            .compile("[ \\t]*([a-z0-9][a-z0-9_*/@-]{0,255}=[\\x20-\\x2b\\x2d-\\x3c\\x3e-\\x7e]{1,256})?[ \\t]*");
    /** With more headers of the client, this one could exceed their limit. */
    private static final int MAX_OTHER_HEADERS = 32;
    private static final int MAX_OTHER_CHARS = 8 << 10;

    private Tracestate() {
    }

    /** Returns {@code headers} with the trace state of {@code request}, if that is well-formed and belongs to a trace. */
    public static List<Header> addedTo(List<Header> headers, RequestHeaders request) {
        String state = of(request);
        if (state == null || headers.size() > MAX_OTHER_HEADERS
                || headers.stream().mapToInt(one -> one.name().length() + one.value().length()).sum() > MAX_OTHER_CHARS
                || headers.stream().anyMatch(one -> one.name().equalsIgnoreCase(HEADER))) {
            return headers;
        }
        List<Header> all = new ArrayList<>(headers);
        all.add(new Header(HEADER, state));
        return all;
    }

    private static @Nullable String of(RequestHeaders request) {
        String state = String.join(",", request.getAll(HEADER));
        if (state.isBlank() || state.length() > MAX_CHARS
                || Traceparent.parse(request.get(Traceparent.HEADER)) == null) {
            return null;
        }
        String[] members = state.split(",", -1);
        for (String member : members) {
            if (members.length > MAX_MEMBERS || !MEMBER.matcher(member).matches()) {
                return null;
            }
        }
        return state;
    }
}
