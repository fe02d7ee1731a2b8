package io.holdfast.server.http;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.config.AccessPolicy;
import io.holdfast.server.config.ServerConfig;
import org.jspecify.annotations.Nullable;

/**
 * Refuses requests that our clients never send: from web pages of other origins, with host names that were pointed at loopback (DNS
 * rebinding), and without the token. With a token any host name is accepted, because proxies forward that of the client, and a web page
 * does not know the token. Thread-safe.
 */
public final class Gate implements DecoratingHttpServiceFunction {

    private final AccessPolicy policy;

    public Gate(ServerConfig config) {
        this.policy = new AccessPolicy(config.token(), config.listenAddress());
    }

    @Override
    public HttpResponse serve(HttpService delegate, ServiceRequestContext context, HttpRequest request)
            throws Exception {
        AggregatedHttpResponse refusal = refusal(context.path(), request.headers());
        return refusal == null ? delegate.serve(context, request) : GrpcRefusal.of(request.headers(), refusal);
    }

    /** Whether such a request is let in. */
    public boolean admits(RequestHeaders request) {
        return refusal(request.path(), request) == null;
    }

    private @Nullable AggregatedHttpResponse refusal(String path, RequestHeaders headers) {
        AccessPolicy.Denial denial = policy.check(path, headers);
        return denial == null ? null : Answers.error(denial.code(), denial.message(), denial.allowed());
    }
}
