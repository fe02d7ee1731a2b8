package io.holdfast.delivery.participant;

import static io.holdfast.api.internal.HeaderValues.headerValue;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import io.holdfast.admission.address.ParticipantUrl;
import io.holdfast.core.Attributes.Header;
import io.holdfast.engine.Participants.Call;
import io.holdfast.protocol.CleanText;
import io.holdfast.runtime.call.Baggage;
import io.holdfast.runtime.call.DtmWords;
import io.holdfast.runtime.call.Traceparent;
import io.holdfast.runtime.process.Version;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.AsciiString;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts a call to an HTTP request with dtm's query parameters and our headers. */
final class CallRequest {

    static final String USER_AGENT = "holdfast/" + Version.CURRENT;
    /**
     * Our parameters. If the participant's URL already contains one with an old value, that one is removed, so that it is not read first.
     */
    static final Set<String> OWN_PARAMETERS = Set.of("gid", "trans_type", "branch_id", "op");

    private static final Pattern TOKEN = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+");
    /** The headers of most calls. */
    private static final String USUAL = "content-type: application/json\r\nuser-agent: " + USER_AGENT
            + "\r\naccept-encoding: identity\r\n";
    private static final byte[] NO_BODY = {};
    /** A larger payload is written without a copy. */
    private static final int MAX_COPIED_BYTES = 16 << 10;
    private static final String[] NONE = {};
    // Names in the framework's own type, which saves a look-up for every call.
    private static final AsciiString GID = HttpHeaderNames.of("holdfast-gid");
    private static final AsciiString BRANCH = HttpHeaderNames.of("holdfast-branch");
    private static final AsciiString OPERATION = HttpHeaderNames.of("holdfast-op");
    private static final AsciiString EPOCH = HttpHeaderNames.of("holdfast-epoch");

    private CallRequest() {
    }

    /** dtm uses GET for calls without a payload, except for XA and workflows. GET must not change anything, so other interfaces never use it. */
    private static boolean isGet(Call call) {
        return call.body().sizeBytes() == 0 && Exchange.isOfDtm(call) && !call.isCommitCheck()
                && !DtmWords.isAlwaysPost(call.wire());
    }

    /**
     * The bytes of the request in HTTP/1.1.
     *
     * @throws IllegalArgumentException if a header would not be one
     */
    static ByteBuf plain(Call call, ParticipantUrl url) {
        boolean isGet = isGet(call);
        byte[] body = isGet ? NO_BODY : call.body().bytes();
        StringBuilder text = new StringBuilder(512).append(isGet ? "GET " : "POST ").append(url.path()).append('?')
                .append(query(call, url.query())).append(" HTTP/1.1\r\n");
        add(text, "host", url.authority());
        if (call.headers().isEmpty()) {
            text.append(USUAL);
        } else {
            addGiven(text, call.headers());
        }
        add(text, "holdfast-gid", headerValue(call.gid()));
        add(text, "holdfast-branch", headerValue(call.branchId()));
        add(text, "holdfast-op", headerValue(DtmWords.operation(call.wire(), call.operation())));
        add(text, "holdfast-epoch", headerValue(call.epoch()));
        add(text, Baggage.HEADER, Baggage.of(call));
        Traceparent trace = Traceparent.parse(call.traceparent());
        if (trace != null) {
            add(text, Traceparent.HEADER, trace.header());
        }
        if (!isGet) {
            text.append("content-length: ").append(body.length).append("\r\n");
        }
        byte[] head = text.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
        if (body.length > MAX_COPIED_BYTES) {
            return Unpooled.wrappedBuffer(head, body);
        }
        byte[] whole = Arrays.copyOf(head, head.length + body.length);
        System.arraycopy(body, 0, whole, head.length, body.length);
        return Unpooled.wrappedBuffer(whole);
    }

    private static void add(StringBuilder text, String name, String value) {
        text.append(name).append(": ").append(value).append("\r\n");
    }

    /** The headers of the transaction, and those of the usual ones that it does not have. */
    private static void addGiven(StringBuilder text, List<Header> given) {
        Map<String, String> headers = new LinkedHashMap<>(Map.of("content-type", "application/json", "user-agent",
                USER_AGENT));
        for (Header header : given) {
            requireHeader(header);
            headers.put(header.name().toLowerCase(Locale.ROOT), header.value());
        }
        headers.put("accept-encoding", "identity");
        headers.remove(Baggage.HEADER);
        headers.forEach((name, value) -> add(text, name, value));
    }

    private static void requireHeader(Header header) {
        if (!TOKEN.matcher(header.name()).matches()
                || header.value().chars().anyMatch(c -> c < ' ' && c != '\t' || c == 0x7f || c > 0xff)) {
            throw new IllegalArgumentException("header " + CleanText.of(header.name(), Interpretation.MAX_DETAIL_CHARS)
                    + " cannot be sent");
        }
    }

    static HttpRequest of(Call call, ParticipantUrl url) {
        HttpMethod method = isGet(call) ? HttpMethod.GET : HttpMethod.POST;
        RequestHeaders headers = headers(method, url.path() + "?" + query(call, url.query()), call);
        return method == HttpMethod.POST
                ? HttpRequest.of(headers, HttpData.wrap(call.body().bytes()))
                : HttpRequest.of(headers);
    }

    /** The headers of a call that carries JSON. */
    static RequestHeaders headers(HttpMethod method, String target, Call call) {
        RequestHeadersBuilder headers = RequestHeaders.builder(method, target);
        headers.set(HttpHeaderNames.CONTENT_TYPE, "application/json");
        headers.set(HttpHeaderNames.USER_AGENT, USER_AGENT);
        for (Header header : call.headers()) {
            headers.set(header.name().toLowerCase(Locale.ROOT), header.value());
        }
        headers.set(HttpHeaderNames.ACCEPT_ENCODING, "identity");
        setOwn(headers, call, headerValue(call.gid()), headerValue(call.branchId()));
        return headers.build();
    }

    /** Sets the headers that all protocols share; the protocol decides how ids are encoded. */
    static void setOwn(RequestHeadersBuilder headers, Call call, String gid, String branchId) {
        headers.set(GID, gid);
        headers.set(BRANCH, branchId);
        headers.set(OPERATION, headerValue(DtmWords.operation(call.wire(), call.operation())));
        headers.set(EPOCH, headerValue(call.epoch()));
        headers.set(Baggage.HEADER, Baggage.of(call));
        Traceparent trace = Traceparent.parse(call.traceparent());
        if (trace != null) {
            headers.set(Traceparent.HEADER, trace.header());
        }
    }

    /** Appends the parameters that identify the branch to the query of the participant's URL. A blank becomes a plus, as in dtm. */
    private static String query(Call call, String registered) {
        StringBuilder query = new StringBuilder(registered.length() + 128);
        for (String parameter : registered.isEmpty() ? NONE : registered.split("&")) {
            if (!parameter.isEmpty() && !OWN_PARAMETERS.contains(nameOf(parameter))) {
                query.append(parameter).append('&');
            }
        }
        return query.append("gid=").append(escaped(call.gid())).append("&trans_type=")
                .append(DtmWords.transType(call.mode(), call.wire()))
                .append("&branch_id=").append(escaped(call.branchId())).append("&op=")
                .append(escaped(DtmWords.operation(call.wire(), call.operation()))).toString();
    }

    private static @Nullable String nameOf(String parameter) {
        int equals = parameter.indexOf('=');
        return URLDecoder.decode(equals < 0 ? parameter : parameter.substring(0, equals), StandardCharsets.UTF_8);
    }

    private static String escaped(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
