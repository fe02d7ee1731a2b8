package io.holdfast.ingress.http;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.protocol.GrpcRefusal;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/** A filter that accepts or rejects a request by its path and headers. One method serves both request paths and all protocols. */
public interface HeaderFilter extends RequestFilter {

    /**
     * Checks a request. Must have no side effects, because it runs twice for a request that leaves the fast path.
     *
     * @return an {@link Answers#error} response, which gRPC clients receive as a status; null to accept the request
     */
    @Nullable
    AggregatedHttpResponse rejection(String path, RequestHeaders headers);

    @Override
    default HttpResponse serve(HttpService delegate, ServiceRequestContext context, HttpRequest request)
            throws Exception {
        AggregatedHttpResponse rejection = rejection(context.path(), request.headers());
        return rejection == null ? delegate.serve(context, request) : GrpcRefusal.of(request.headers(), rejection);
    }

    @Override
    default boolean tryEnter(Channel connection, RequestHeaders request) {
        return rejection(request.path(), request) == null;
    }
}
