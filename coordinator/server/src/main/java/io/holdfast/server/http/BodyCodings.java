package io.holdfast.server.http;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;

/**
 * Refuses compressed requests with a clear error, instead of calling the bytes malformed JSON. A few kilobytes of a compressed body can
 * expand to gigabytes. gRPC compresses single messages, and limits their size itself. Thread-safe: no state.
 */
public final class BodyCodings implements DecoratingHttpServiceFunction {

    private static final String NONE = "identity";

    @Override
    public HttpResponse serve(HttpService delegate, ServiceRequestContext context, HttpRequest request)
            throws Exception {
        RequestHeaders headers = request.headers();
        String coding = headers.get(HttpHeaderNames.CONTENT_ENCODING, "").strip();
        if (coding.isEmpty() || coding.equalsIgnoreCase(NONE)) {
            return delegate.serve(context, request);
        }
        return GrpcRefusal.of(headers, refusal(coding));
    }

    private static AggregatedHttpResponse refusal(String coding) {
        AggregatedHttpResponse answer = Answers.error(HttpStatus.UNSUPPORTED_MEDIA_TYPE, "encoding_not_supported",
                "the request body is compressed (Content-Encoding: " + coding
                        + "); this server takes it as plain JSON only",
                "no Content-Encoding");
        ResponseHeaders headers = answer.headers().toBuilder().set(HttpHeaderNames.ACCEPT_ENCODING, NONE).build();
        return AggregatedHttpResponse.of(headers, answer.content());
    }
}
