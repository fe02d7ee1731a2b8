package io.holdfast.spring;

import feign.Capability;
import feign.Client;
import feign.Request;
import feign.Response;
import io.holdfast.client.internal.propagation.OutgoingRequest;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Lets the services that a body calls with Feign join its transaction. Public, because Feign calls it by reflection. */
public final class OutgoingFeignRequests implements Capability {

    /** Created by the starter. A Feign client that is built by hand takes it with {@code addCapability}. */
    public OutgoingFeignRequests() {
    }

    /** Feign sends each attempt of a request through its client. */
    @Override
    public Client enrich(Client client) {
        return (request, options) -> {
            OutgoingRequest.requireNoPlan(request.httpMethod().name());
            OutgoingRequest outgoing = OutgoingRequest.begin();
            return outgoing == null
                    ? client.execute(request, options)
                    : send(client, request, options, outgoing);
        };
    }

    private static Response send(Client client, Request request, Request.Options options, OutgoingRequest outgoing)
            throws IOException {
        Map<String, Collection<String>> headers = new LinkedHashMap<>(request.headers());
        headers.put(OutgoingRequest.headerName(), List.of(outgoing.header()));
        try {
            Response response = client.execute(Request.create(request.httpMethod(), request.url(), headers,
                    request.body(), request.charset(), request.requestTemplate()), options);
            outgoing.answered(response.status());
            Response.Body body = response.body();
            return body == null
                    ? response
                    : response.toBuilder().body(new WatchedStream(body.asInputStream(), outgoing), body.length())
                            .build();
        } catch (IOException | RuntimeException e) {
            outgoing.lost();
            throw e;
        }
    }
}
