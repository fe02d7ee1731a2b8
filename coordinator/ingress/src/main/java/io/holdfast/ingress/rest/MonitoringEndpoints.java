package io.holdfast.ingress.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.admin.monitoring.Monitoring;
import io.holdfast.ingress.api.NativeApi;
import io.holdfast.ingress.http.Endpoints;
import io.holdfast.ingress.http.Entrance;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The endpoints for attempts, participants, statistics and nodes. */
public final class MonitoringEndpoints {

    private final Entrance entrance;
    private final NativeApi api;
    private final Monitoring monitoring;

    public MonitoringEndpoints(Entrance entrance, NativeApi api, Monitoring monitoring) {
        this.entrance = entrance;
        this.api = api;
        this.monitoring = monitoring;
    }

    public void bind(ServerBuilder server) {
        Endpoints endpoints = new Endpoints(server, entrance, "v1_", RestAnswers::refusal);
        endpoints.get(RestEndpoints.TRANSACTIONS + "/{gid}/attempts", "listAttempts", report(this::attempts));
        endpoints.get("/api/v1/participants", "listParticipants", report(request -> monitoring.participants()));
        endpoints.get("/api/v1/statistics", "getStatistics",
                report(request -> CompletableFuture.supplyAsync(monitoring::statistics, request.readers())));
        endpoints.get("/api/v1/nodes", "listNodes", report(request -> monitoring.nodes()));
        endpoints.get(Monitoring.NODE_PATH, "getNode", report(request -> monitoring.node()));
    }

    /** The caller's coordinator finds only the transactions that the caller may see. */
    private CompletableFuture<ObjectNode> attempts(RestRequest request) {
        return api.operations().find(request.coordinator(), request.gid())
                .thenCompose(view -> monitoring.attempts(view.transaction()));
    }

    private static Endpoints.Handler report(Function<RestRequest, CompletableFuture<ObjectNode>> query) {
        return received -> {
            RestRequest request = new RestRequest(received);
            request.requireNoQuery();
            return query.apply(request).thenApplyAsync(RestAnswers::ok, request.readers());
        };
    }
}
