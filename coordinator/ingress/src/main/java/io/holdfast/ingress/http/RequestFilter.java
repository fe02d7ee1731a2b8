package io.holdfast.ingress.http;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.channel.Channel;

/**
 * A step that every request passes before it reaches an endpoint. {@link #serve} implements the step for Armeria and may reject, forward or
 * change a request. {@link #tryEnter} decides whether the request may take the {@linkplain DirectRequests fast path} instead.
 * <p>
 * A streaming call is filtered once, when it opens. Filters run on event loops: they must be thread-safe and must not block.
 */
public interface RequestFilter extends DecoratingHttpServiceFunction {

    /**
     * Admits a request to the fast path. Return true only if {@link #serve} would pass on both request and response unchanged. The default
     * sends every request through {@link #serve}, so a filter cannot be bypassed by omission.
     */
    default boolean tryEnter(Channel connection, RequestHeaders request) {
        return false;
    }

    /**
     * Releases what a successful {@link #tryEnter} has acquired. Called exactly once: when the response is written, when the connection
     * closes, or when a later step hands the request to Armeria, which then calls {@link #serve}.
     */
    default void exit(Channel connection) {
    }

    /** Applies a decorator to the requests for one path, and keeps those off the fast path. */
    static RequestFilter forPath(String path, DecoratingHttpServiceFunction decorator) {
        return new RequestFilter() {
            @Override
            public HttpResponse serve(HttpService delegate, ServiceRequestContext context, HttpRequest request)
                    throws Exception {
                return context.path().equals(path)
                        ? decorator.serve(delegate, context, request)
                        : delegate.serve(context, request);
            }

            @Override
            public boolean tryEnter(Channel connection, RequestHeaders request) {
                return !request.path().equals(path);
            }
        };
    }
}
