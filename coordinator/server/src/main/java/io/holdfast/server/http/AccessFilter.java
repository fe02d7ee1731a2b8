package io.holdfast.server.http;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import io.holdfast.config.AccessPolicy;
import io.holdfast.protocol.Answers;
import io.holdfast.server.config.ServerConfig;
import org.jspecify.annotations.Nullable;

/** Applies the server's {@link AccessPolicy}: the token, the origin of browser requests, and the host name. Thread-safe. */
public final class AccessFilter implements HeaderFilter {

    private final AccessPolicy policy;

    public AccessFilter(ServerConfig config) {
        this.policy = new AccessPolicy(config.token(), config.listenAddress());
    }

    @Override
    public @Nullable AggregatedHttpResponse rejection(String path, RequestHeaders headers) {
        AccessPolicy.Denial denial = policy.check(path, headers);
        return denial == null ? null : Answers.error(denial.code(), denial.message(), denial.allowed());
    }
}
