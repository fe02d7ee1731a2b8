package io.holdfast.proxy;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaders;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.ResponseHeaders;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.GZIPInputStream;

/** The framing of unary gRPC calls. The proxy forwards them as HTTP/2 messages, so that their bytes and metadata stay unchanged. */
final class GrpcFrames {

    static final String SERVICE = "/dtmgimp.Dtm/";
    static final String FAILED_PRECONDITION = "9";
    static final String ABORTED = "10";
    private static final String CONTENT_TYPE = "application/grpc";
    private static final int PREFIX_BYTES = 5;

    private GrpcFrames() {
    }

    static AggregatedHttpRequest request(String method, byte[] message) {
        return AggregatedHttpRequest
                .of(RequestHeaders.of(HttpMethod.POST, SERVICE + method, "content-type", CONTENT_TYPE), frame(message));
    }

    static AggregatedHttpResponse response(byte[] message) {
        return AggregatedHttpResponse.of(ResponseHeaders.of(HttpStatus.OK, "content-type", CONTENT_TYPE),
                frame(message), HttpHeaders.of("grpc-status", "0"));
    }

    /** @param message printable ASCII without a percent sign */
    static AggregatedHttpResponse error(String status, String message) {
        return AggregatedHttpResponse.of(ResponseHeaders.builder(HttpStatus.OK).add("content-type", CONTENT_TYPE)
                .add("grpc-status", status).add("grpc-message", message).endOfStream(true).build());
    }

    static HttpData frame(byte[] message) {
        return HttpData.wrap(ByteBuffer.allocate(PREFIX_BYTES + message.length).put((byte) 0).putInt(message.length)
                .put(message).array());
    }

    /** Returns the only message of a body, decompressed. */
    static byte[] message(byte[] body) throws IOException {
        if (body.length < PREFIX_BYTES || ByteBuffer.wrap(body).getInt(1) != body.length - PREFIX_BYTES) {
            throw new IOException("the body is not exactly one message");
        }
        InputStream raw = new ByteArrayInputStream(body, PREFIX_BYTES, body.length - PREFIX_BYTES);
        try (InputStream in = body[0] == 0 ? raw : new GZIPInputStream(raw)) {
            byte[] message = in.readNBytes(RouteServer.MAX_BODY_BYTES);
            if (in.read() >= 0) {
                throw new IOException("the message exceeds " + RouteServer.MAX_BODY_BYTES + " bytes");
            }
            return message;
        }
    }

    /** Returns a trailer, which is among the headers if the response has no message; empty if it is absent. */
    static String trailer(AggregatedHttpResponse response, String name) {
        return response.trailers().get(name, response.headers().get(name, ""));
    }
}
