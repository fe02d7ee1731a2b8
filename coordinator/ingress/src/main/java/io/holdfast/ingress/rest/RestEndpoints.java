package io.holdfast.ingress.rest;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.admission.access.Session;
import io.holdfast.engine.Coordinator;
import io.holdfast.ingress.api.NativeApi;
import io.holdfast.ingress.http.Endpoints;
import io.holdfast.ingress.http.Entrance;
import io.holdfast.protocol.Answers;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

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
        Endpoints endpoints = new Endpoints(server, entrance, "v1_", RestAnswers::refusal);
        endpoints.post("/api/v1/gids", "newGids", on(handlers::newGids));
        endpoints.post(TRANSACTIONS, "begin", on(handlers::begin));
        endpoints.post("/api/v1/sagas", "beginSaga", on(handlers::beginSaga));
        endpoints.post(ONE + "/branches", "registerBranches", on(handlers::register));
        endpoints.post(ONE + "/decision", "decide", on(handlers::decide));
        endpoints.post(ONE + "/prepare", "prepare_tcc", on(handlers::prepare));
        endpoints.post(ONE + "/resolve", "resolve_tcc", on(handlers::resolve));
        endpoints.post(ONE + "/block", "blockGid", on(handlers::block));
        endpoints.post("/api/v1/heartbeats", "heartbeat", on(handlers::heartbeat));
        endpoints.post(ONE + "/operator/{action}", "operate", on(handlers::operate));
        endpoints.post("/api/v1/operator/{action}", "operateAll", on(handlers::operateAll));
        endpoints.get(TRANSACTIONS, "listTransactions", on(SearchHandler::search));
        endpoints.get("/api/v1/overview", "getOverview", on(new OverviewHandler()::get));
        endpoints.get("/api/v1/locks", "listLocks", on(LockHandler::list));
        endpoints.get("/api/v1/audit", "listAudit", on(AuditHandler::list));
        endpoints.get(ONE + "/branches/{branchId}/payload", "getPayload", on(payloads::payload));
        endpoints.get(ONE + "/branches/{branchId}/tryResult", "getTryResult", on(payloads::tryResult));
        endpoints.get(ONE, "getTransaction", on(handlers::get));
        endpoints.get(ONE + "/wait", "waitForEnd", on(handlers::waitForEnd));
        endpoints.bind(HttpMethod.GET, ONE + "/events", "watchTransaction", streaming(endpoints, events::open));
        // Not below /transactions, where "events" is a valid gid.
        endpoints.bind(HttpMethod.GET, "/api/v1/events", "watchTransactions", streaming(endpoints, events::openAll));
    }

    private static HttpService streaming(Endpoints endpoints,
            BiFunction<Coordinator, ServiceRequestContext, CompletableFuture<HttpResponse>> open) {
        return (context, request) -> {
            Coordinator coordinator = Session.of(context).coordinator();
            return coordinator == null
                    ? Answers.starting().toHttpResponse()
                    : HttpResponse.of(CompletableFuture.completedFuture(coordinator)
                            .thenCompose(ready -> open.apply(ready, context))
                            .exceptionally(failure -> endpoints.failed(context.path(), failure).toHttpResponse()));
        };
    }

    private static Endpoints.Handler on(Handler handler) {
        return request -> handler.answer(new RestRequest(request));
    }

    /** May throw a refusal. */
    private interface Handler {
        CompletableFuture<AggregatedHttpResponse> answer(RestRequest request);
    }
}
