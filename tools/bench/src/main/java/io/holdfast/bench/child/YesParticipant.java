package io.holdfast.bench.child;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpHeaders;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.Server;
import io.holdfast.bench.process.ParentLink;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** A participant that always answers success without reading the request, over HTTP and gRPC. It reports its port to the parent process. */
final class YesParticipant {

    private static final String GRPC = "application/grpc";
    private static final int GRPC_PREFIX_BYTES = 5;
    private static final HttpData YES = HttpData.ofUtf8("{\"dtm_result\":\"SUCCESS\"}");

    private YesParticipant() {
    }

    static void serve(ParentLink parent) throws Exception {
        Server server = Server.builder().http(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                // Reads the body first: an earlier answer would close the connection.
                .serviceUnder("/", (context, request) -> HttpResponse.of(request.aggregate()
                        .thenApply(
                                whole -> isGrpc(whole) ? grpc() : HttpResponse.of(HttpStatus.OK, MediaType.JSON, YES))))
                .build();
        server.start().join();
        parent.answer(server.activeLocalPort());
        server.blockUntilShutdown();
    }

    private static boolean isGrpc(AggregatedHttpRequest request) {
        return request.headers().get(HttpHeaderNames.CONTENT_TYPE, "").startsWith(GRPC);
    }

    /** An empty message, and the status 0. */
    private static HttpResponse grpc() {
        return HttpResponse.of(ResponseHeaders.of(HttpStatus.OK, HttpHeaderNames.CONTENT_TYPE, GRPC),
                HttpData.wrap(new byte[GRPC_PREFIX_BYTES]), HttpHeaders.of("grpc-status", "0"));
    }
}
