package io.holdfast.dtm.format;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.ErrorCode;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.Command;
import io.holdfast.core.Transaction;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmProblem;
import io.holdfast.runtime.call.TraceContext;
import io.holdfast.runtime.call.Traceparent;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * {@code branch_headers}: headers that the client adds to the calls of participants. They must not change how a request is framed or
 * routed, nor replace our own headers.
 */
public record DtmHeaders(List<Header> headers, @Nullable String traceparent) {

    private static final int MAX_HEADERS = 64;
    private static final int MAX_NAME_CHARS = 128;
    private static final int MAX_TOTAL_CHARS = 16 << 10;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9!#$%&'*+.^_`|~-]{1," + MAX_NAME_CHARS + "}");
    private static final Pattern VALUE = Pattern.compile("[\\t\\x20-\\x7e]*");
    private static final Set<String> FORBIDDEN = Set.of("host", "content-length", "transfer-encoding", "connection",
            "keep-alive", "proxy-connection", "proxy-authenticate", "proxy-authorization", "te", "trailer", "upgrade",
            "expect", "http2-settings");

    /** These change from one attempt of a request to the next. */
    private static final Pattern TRACING = Pattern
            .compile(
                    "(?i).*trace([-_].*|id|parent|state|context)?|.*span-?id|.*request-?id|.*correlation-?id|baggage|b3|x-b3-.*|sw8.*");

    /** Whether the calls of a transaction carry exactly these headers. A header can select the tenant, so it is part of the content. */
    public static boolean areSentBy(Transaction stored, List<Header> requested) {
        return content(stored.terms().callHeaders()).equals(content(requested));
    }

    /** Whether a request has no headers except those for tracing. */
    public static boolean areOmitted(List<Header> requested) {
        return content(requested).isEmpty();
    }

    /** The headers of a submit replace those of the prepare, unless they only add tracing. The trace and the enclosing gids always remain. */
    public static Command.CallChanges keepingContent(Command.CallChanges submitted, @Nullable Transaction stored) {
        if (stored == null || submitted.headers().isEmpty()) {
            return submitted;
        }
        List<Header> headers = new ArrayList<>(submitted.headers());
        if (areOmitted(headers)) {
            headers.addAll(0, stored.terms().callHeaders().stream().filter(header -> submitted.headers().stream()
                    .noneMatch(newer -> newer.name().equalsIgnoreCase(header.name()))).toList());
        }
        return new Command.CallChanges(submitted.requestTimeoutMillis(), submitted.retryMillis(),
                TraceContext.of(stored.terms().attributes()).addedTo(headers));
    }

    private static Set<Header> content(List<Header> headers) {
        return headers.stream().filter(header -> !TRACING.matcher(header.name()).matches()).collect(Collectors.toSet());
    }

    static DtmHeaders of(DtmBody body) throws DtmProblem {
        List<Map.Entry<String, JsonNode>> entries = body.entries("branch_headers");
        if (entries.size() > MAX_HEADERS) {
            throw tooLarge(entries.size() + " headers", "at most " + MAX_HEADERS + " headers");
        }
        List<Header> headers = new ArrayList<>(entries.size());
        String traceparent = null;
        int totalChars = 0;
        for (Map.Entry<String, JsonNode> entry : entries) {
            String name = entry.getKey();
            String value = entry.getValue().isNull() ? "" : DtmBody.text("branch_headers." + name, entry.getValue());
            check(name, value);
            totalChars += name.length() + value.length();
            if (name.equalsIgnoreCase(Traceparent.HEADER)) {
                traceparent = value;
            } else {
                headers.add(new Header(name, value));
            }
        }
        if (totalChars > MAX_TOTAL_CHARS) {
            throw tooLarge(totalChars + " characters", "at most " + MAX_TOTAL_CHARS + " characters");
        }
        return new DtmHeaders(headers, traceparent);
    }

    private static void check(String name, String value) throws DtmProblem {
        String lower = name.toLowerCase(Locale.ROOT);
        if (!NAME.matcher(name).matches() || FORBIDDEN.contains(lower) || lower.startsWith("holdfast-")) {
            throw DtmProblem.field("branch_headers", "the name \"" + name + "\"", "a header name of 1 to "
                    + MAX_NAME_CHARS + " token characters; not holdfast-*, and none that frames or routes a request");
        }
        if (!VALUE.matcher(value).matches()) {
            throw DtmProblem.field("branch_headers." + name, "the value",
                    "visible ASCII characters, blanks and tabs");
        }
    }

    private static DtmProblem tooLarge(String given, String allowed) {
        return new DtmProblem(ErrorCode.TOO_LARGE, "field branch_headers has " + given + "; allowed: " + allowed,
                allowed);
    }
}
