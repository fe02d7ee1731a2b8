package io.holdfast.server.http;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.config.AccessPolicy;
import io.holdfast.config.Peer;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.GrpcRefusal;
import io.netty.channel.Channel;

/** Applies the server's {@link AccessPolicy} to every protocol and to the fast path. Thread-safe. */
public final class AccessFilter implements RequestFilter {

    private final AccessPolicy policy;

    public AccessFilter(AccessPolicy policy) {
        this.policy = policy;
    }

    @Override
    public HttpResponse serve(HttpService delegate, ServiceRequestContext context, HttpRequest request)
            throws Exception {
        AccessPolicy.Denial denial = policy.check(Peer.of(context), context.path(), request.headers());
        return denial == null
                ? delegate.serve(context, request)
                : GrpcRefusal.of(request.headers(), Answers.error(denial.code(), denial.message(), denial.allowed()));
    }

    @Override
    public boolean tryEnter(Channel connection, RequestHeaders request) {
        return policy.check(Peer.of(connection), request.path(), request) == null;
    }
}
