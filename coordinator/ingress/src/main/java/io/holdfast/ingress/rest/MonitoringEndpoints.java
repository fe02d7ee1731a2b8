package io.holdfast.ingress.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.admin.monitoring.Monitoring;
import io.holdfast.ingress.api.NativeApi;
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
        RestRoutes routes = new RestRoutes(server, entrance);
        routes.get(RestEndpoints.TRANSACTIONS + "/{gid}/attempts", "listAttempts", report(this::attempts));
        routes.get("/api/v1/participants", "listParticipants", report(request -> monitoring.participants()));
        routes.get("/api/v1/statistics", "getStatistics",
                report(request -> CompletableFuture.supplyAsync(monitoring::statistics, request.readers())));
        routes.get("/api/v1/nodes", "listNodes", report(request -> monitoring.nodes()));
        routes.get(Monitoring.NODE_PATH, "getNode", report(request -> monitoring.node()));
    }

    /** The caller's coordinator finds only the transactions that the caller may see. */
    private CompletableFuture<ObjectNode> attempts(RestRequest request) {
        return api.operations().find(request.coordinator(), request.gid())
                .thenCompose(view -> monitoring.attempts(view.transaction()));
    }

    private static RestRoutes.Handler report(Function<RestRequest, CompletableFuture<ObjectNode>> query) {
        return RestRoutes
                .withoutQuery(request -> query.apply(request).thenApplyAsync(RestAnswers::ok, request.readers()));
    }
}
