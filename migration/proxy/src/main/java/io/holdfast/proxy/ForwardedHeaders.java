package io.holdfast.proxy;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import io.holdfast.migration.settings.EngineAccess;
import io.holdfast.protocol.dtm.CallOrder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/**
 * Selects the headers that pass between the clients and one engine.
 *
 * @param token the engine's token; empty for none
 * @param isOld whether a client's own credentials are meant for this engine
 */
record ForwardedHeaders(String token, boolean isOld, List<String> allTokens) {

    private static final String AUTHORIZATION = "authorization";
    private static final List<String> HOP_BY_HOP = List.of("connection", "keep-alive", "proxy-authorization",
            "proxy-connection", "te", "trailer", "transfer-encoding", "upgrade", "http2-settings", "content-length");
    /** These address the proxy, or would make the response unreadable for it. */
    private static final Set<String> FOR_THE_PROXY = Set.of("host", "origin", "expect", "accept-encoding",
            AUTHORIZATION);

    /** @param all the old engine first */
    static ForwardedHeaders of(EngineAccess engine, List<EngineAccess> all) {
        return new ForwardedHeaders(engine.token(), engine.equals(all.getFirst()),
                all.stream().map(EngineAccess::token).filter(one -> !one.isEmpty()).toList());
    }

    RequestHeaders request(RequestHeaders given, boolean isGrpc) {
        RequestHeadersBuilder headers = RequestHeaders.builder(given.method(), given.path());
        given.forEach((name, value) -> {
            // Cluster nodes use the prefix holdfast- among themselves.
            if (!name.startsWith(":") && !name.startsWith("holdfast-") && !FOR_THE_PROXY.contains(name.toString())) {
                headers.add(name, value);
            }
        });
        HOP_BY_HOP.forEach(headers::remove);
        // Participants must see the same order of calls from every engine.
        headers.set(CallOrder.HEADER, "true");
        if (isGrpc) {
            headers.set("te", "trailers");
        }
        String credentials = given.get(AUTHORIZATION);
        if (!token.isEmpty()) {
            headers.set(AUTHORIZATION, "Bearer " + token);
        } else if (isOld && credentials != null
                && allTokens.stream().noneMatch((credentials + decoded(credentials))::contains)) {
            headers.set(AUTHORIZATION, credentials);
        }
        return headers.build();
    }

    /** Decodes Basic credentials; empty for others. */
    private static String decoded(String credentials) {
        try {
            return new String(Base64.getDecoder().decode(credentials.substring(credentials.lastIndexOf(' ') + 1)),
                    StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    static HttpResponse response(AggregatedHttpResponse response) {
        ResponseHeadersBuilder headers = response.headers().toBuilder();
        HOP_BY_HOP.forEach(headers::remove);
        // A gRPC error must end the stream with its headers.
        return headers.contains("grpc-status")
                ? HttpResponse.of(headers.endOfStream(true).build())
                : HttpResponse.of(headers.build(), response.content(), response.trailers());
    }
}
