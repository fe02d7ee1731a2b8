package io.holdfast.ingress.http;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.ResponseHeaders;
import io.holdfast.protocol.Answers;
import org.jspecify.annotations.Nullable;

/**
 * Refuses compressed requests with a clear error, instead of calling the bytes malformed JSON. A few kilobytes of a compressed body can
 * expand to gigabytes. gRPC compresses single messages, and limits their size itself. Thread-safe: no state.
 */
public final class ContentEncodingFilter implements HeaderFilter {

    private static final String NONE = "identity";

    @Override
    public @Nullable AggregatedHttpResponse rejection(String path, RequestHeaders headers) {
        String coding = headers.get(HttpHeaderNames.CONTENT_ENCODING, "").strip();
        return coding.isEmpty() || coding.equalsIgnoreCase(NONE) ? null : refusal(coding);
    }

    private static AggregatedHttpResponse refusal(String coding) {
        AggregatedHttpResponse answer = Answers.error(HttpStatus.UNSUPPORTED_MEDIA_TYPE, "encoding_not_supported",
                "the request body is compressed (Content-Encoding: " + coding
                        + "); only uncompressed JSON is supported",
                "no Content-Encoding");
        ResponseHeaders headers = answer.headers().toBuilder().set(HttpHeaderNames.ACCEPT_ENCODING, NONE).build();
        return AggregatedHttpResponse.of(headers, answer.content());
    }
}
