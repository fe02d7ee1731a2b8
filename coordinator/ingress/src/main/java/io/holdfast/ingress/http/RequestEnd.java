package io.holdfast.ingress.http;

import com.linecorp.armeria.common.logging.RequestLog;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.util.AttributeKey;
import java.util.concurrent.CompletableFuture;

/** The moment when a request is answered and forgotten. All who wait for it share one future: the framework looks at each of its own often. */
public final class RequestEnd {

    private static final AttributeKey<CompletableFuture<RequestLog>> KEY = AttributeKey.valueOf(RequestEnd.class,
            "END");

    private RequestEnd() {
    }

    public static CompletableFuture<RequestLog> of(ServiceRequestContext context) {
        CompletableFuture<RequestLog> known = context.attr(KEY);
        if (known == null) {
            known = context.log().whenComplete();
            context.setAttr(KEY, known);
        }
        return known;
    }
}
