package io.holdfast.server.api.rest;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.engine.Coordinator;
import io.holdfast.protocol.Answers;
import io.holdfast.server.access.Session;
import io.holdfast.server.api.NativeApi;
import io.holdfast.server.http.Endpoints;
import io.holdfast.server.http.Entrance;
import java.util.concurrent.CompletableFuture;

/** The endpoints of the native interface under {@code /api/v1}, as the OpenAPI document describes them. */
public final class RestEndpoints {

    static final String TRANSACTIONS = "/api/v1/transactions";
    private static final String ONE = TRANSACTIONS + "/{gid}";

    private final Entrance entrance;
    private final RestHandlers handlers;
    private final EventStreams events;

    public RestEndpoints(Entrance entrance, NativeApi api, boolean isServerPaused) {
        this.entrance = entrance;
        this.handlers = new RestHandlers(api, isServerPaused);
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
        endpoints.post(ONE + "/block", "blockGid", on(handlers::block));
        endpoints.post("/api/v1/heartbeats", "heartbeat", on(handlers::heartbeat));
        endpoints.post(ONE + "/operator/{action}", "operate", on(handlers::operate));
        endpoints.post("/api/v1/operator/{action}", "operateAll", on(handlers::operateAll));
        endpoints.get(TRANSACTIONS, "listTransactions", on(handlers::list));
        endpoints.get(ONE, "getTransaction", on(handlers::get));
        endpoints.get(ONE + "/wait", "waitForEnd", on(handlers::waitForEnd));
        endpoints.bind(HttpMethod.GET, ONE + "/events", "watchTransaction", (context, request) -> {
            Coordinator coordinator = Session.of(context).coordinator();
            return coordinator == null
                    ? Answers.starting().toHttpResponse()
                    : HttpResponse.of(events.open(coordinator, context)
                            .exceptionally(failure -> endpoints.failed(context.path(), failure).toHttpResponse()));
        });
    }

    private static Endpoints.Handler on(Handler handler) {
        return request -> handler.answer(new RestRequest(request));
    }

    /** May throw a refusal. */
    private interface Handler {
        CompletableFuture<AggregatedHttpResponse> answer(RestRequest request);
    }
}
