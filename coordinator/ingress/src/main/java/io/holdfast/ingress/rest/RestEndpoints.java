package io.holdfast.ingress.rest;

import static io.holdfast.ingress.rest.RestRoutes.withoutQuery;

import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.ingress.api.NativeApi;
import io.holdfast.ingress.http.Entrance;

/** The endpoints of the native interface under {@code /api/v1}, as the OpenAPI document describes them. */
public final class RestEndpoints {

    static final String TRANSACTIONS = "/api/v1/transactions";
    private static final String ONE = TRANSACTIONS + "/{gid}";

    private final Entrance entrance;
    private final RestHandlers handlers;
    private final EventStreams events;
    private final PayloadHandler payloads;

    public RestEndpoints(Entrance entrance, NativeApi api, boolean isServerPaused) {
        this.entrance = entrance;
        this.handlers = new RestHandlers(api, isServerPaused);
        this.payloads = new PayloadHandler(api.operations());
        this.events = new EventStreams(api, entrance.lifecycle());
    }

    public void bind(ServerBuilder server) {
        new OpenApiDocument().bind(server, entrance.metrics());
        RestRoutes routes = new RestRoutes(server, entrance);
        routes.post("/api/v1/gids", "newGids", handlers::newGids);
        routes.post(TRANSACTIONS, "begin", withoutQuery(handlers::begin));
        routes.post("/api/v1/sagas", "beginSaga", withoutQuery(handlers::beginSaga));
        routes.post(ONE + "/branches", "registerBranches", withoutQuery(handlers::register));
        routes.post(ONE + "/decision", "decide", withoutQuery(handlers::decide));
        routes.post(ONE + "/prepare", "prepare_tcc", withoutQuery(handlers::prepare));
        routes.post(ONE + "/resolve", "resolve_tcc", withoutQuery(handlers::resolve));
        routes.post(ONE + "/signals", "signal", withoutQuery(handlers::signal));
        routes.post(ONE + "/block", "blockGid", withoutQuery(handlers::block));
        routes.post("/api/v1/heartbeats", "heartbeat", withoutQuery(handlers::heartbeat));
        routes.post(ONE + "/operator/{action}", "operate", withoutQuery(handlers::operate));
        routes.post("/api/v1/operator/{action}", "operateAll", withoutQuery(handlers::operateAll));
        routes.get(TRANSACTIONS, "listTransactions", SearchHandler::search);
        routes.get("/api/v1/overview", "getOverview", handlers::overview);
        routes.get("/api/v1/locks", "listLocks", LockHandler::list);
        routes.get("/api/v1/audit", "listAudit", AuditHandler::list);
        routes.get(ONE + "/branches/{branchId}/payload", "getPayload", payloads::payload);
        routes.get(ONE + "/branches/{branchId}/tryResult", "getTryResult", payloads::tryResult);
        routes.get(ONE, "getTransaction", withoutQuery(handlers::get));
        routes.get(ONE + "/wait", "waitForEnd", handlers::waitForEnd);
        routes.stream(ONE + "/events", "watchTransaction", events::open);
        // Not below /transactions, where "events" is a valid gid.
        routes.stream("/api/v1/events", "watchTransactions", events::openAll);
    }
}
