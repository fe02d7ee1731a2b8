package io.holdfast.dtm.wire;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.grpc.BindableService;
import io.holdfast.admission.access.Session;
import io.holdfast.api.ErrorCode;
import io.holdfast.dtm.format.DtmHttp;
import io.holdfast.dtm.format.DtmRequest;
import io.holdfast.dtm.query.DtmBulkRetry;
import io.holdfast.dtm.query.DtmOperations;
import io.holdfast.dtm.query.DtmQueries;
import io.holdfast.dtm.query.DtmQuery;
import io.holdfast.dtm.query.DtmValues;
import io.holdfast.dtm.store.DtmGidCase;
import io.holdfast.dtm.transaction.DtmHandlers;
import io.holdfast.engine.Coordinator;
import io.holdfast.ingress.http.Endpoints;
import io.holdfast.ingress.http.Entrance;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmGrpcRequests;
import io.holdfast.protocol.dtm.DtmProblem;
import io.holdfast.runtime.process.Version;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The interface of dtm: HTTP under {@code /api/dtmsvr}, JSON-RPC, and gRPC. */
public final class DtmEndpoints {

    private static final String PREFIX = "/api/dtmsvr/";
    /** Values of the header {@code Sec-Fetch-Site}: a page of this server, or the user. */
    private static final Set<String> OWN_SITES = Set.of("same-origin", "none");

    private final Entrance entrance;
    private final DtmGidCase gids;
    private final DtmHandlers handlers;

    public DtmEndpoints(Entrance entrance, DtmGidCase gids, DtmHandlers handlers) {
        this.entrance = entrance;
        this.gids = gids;
        this.handlers = handlers;
    }

    /** @return the service for gRPC, which is bound together with the others of this protocol */
    public BindableService bind(ServerBuilder server) {
        Endpoints endpoints = new Endpoints(server, entrance, "dtm_", DtmHttp::refusal);
        endpoints.bind(HttpMethod.GET, PREFIX + "version", "version", (context, request) -> DtmHttp
                .ok(Answers.object().put("version", "v" + Version.CURRENT)).toHttpResponse());
        get(endpoints, "newGid", query -> completedFuture(
                DtmHttp.ok(Answers.object().put("gid", query.coordinator().newGid()).put("dtm_result", "SUCCESS"))));
        get(endpoints, "query", query -> DtmQueries.query(query, gids));
        get(endpoints, "all", DtmQueries::all);
        get(endpoints, "scanKV", DtmValues::scan);
        get(endpoints, "queryKV", DtmValues::query);
        endpoints.get(PREFIX + "resetCronTime", "resetCronTime", request -> {
            requireOwnSite(request.headers());
            return new DtmBulkRetry(request.session(), query(request)).run();
        });
        topic(endpoints, HttpMethod.GET, "subscribe", "subscribe", handlers::subscribe);
        topic(endpoints, HttpMethod.GET, "unsubscribe", "unsubscribe", handlers::unsubscribe);
        topic(endpoints, HttpMethod.DELETE, "topic/{topic}", "deleteTopic", handlers::deleteTopic);
        post(endpoints, "prepare", handlers::prepare);
        post(endpoints, "submit", handlers::submit);
        post(endpoints, "abort", handlers::abort);
        post(endpoints, "registerBranch", handlers::registerBranch);
        post(endpoints, "registerTccBranch", handlers::registerBranch);
        post(endpoints, "registerXaBranch", handlers::registerBranch);
        post(endpoints, "prepareWorkflow", handlers::prepareWorkflow);
        post(endpoints, "forceStop", DtmOperations::forceStop);
        post(endpoints, "resetNextCronTime", DtmOperations::resetNextCronTime);
        DtmJsonRpc jsonRpc = new DtmJsonRpc(handlers);
        endpoints.post(DtmJsonRpc.PATH, "json_rpc", jsonRpc::answer);
        return new DtmGrpcService(handlers, entrance.tracing());
    }

    private static void get(Endpoints endpoints, String name, QueryHandler handler) {
        endpoints.get(PREFIX + name, name, request -> handler.answer(query(request)));
    }

    private static DtmQuery query(Endpoints.Request request) {
        return new DtmQuery(request.coordinator(),
                Objects.requireNonNull(request.route(), "a GET comes by its route").queryParams(), request.readers());
    }

    private static void post(Endpoints endpoints, String name, DtmHandlers.Handler handler) {
        endpoints.post(PREFIX + name, name,
                request -> handler.answer(DtmRequest.of(request, DtmBody.parse(request.body()), DtmRequest.HTTP))
                        .thenApply(DtmHttp::response));
    }

    private void topic(Endpoints endpoints, HttpMethod method, String path, String command,
            DtmHandlers.Handler handler) {
        endpoints.bind(method, PREFIX + path, path.replaceAll("/.*", ""), (context, request) -> {
            Coordinator coordinator = Session.of(context).coordinator();
            return coordinator == null
                    ? Answers.starting().toHttpResponse()
                    : HttpResponse.of(endpoints
                            .answer(received -> topic(new TopicChange(Session.of(context), command, handler), received),
                                    Endpoints.Request.routed(coordinator, context, request.headers(), new byte[0]))
                            .thenApply(AggregatedHttpResponse::toHttpResponse));
        });
    }

    private static CompletableFuture<AggregatedHttpResponse> topic(DtmHandlers.Handler handler,
            Endpoints.Request request) throws DtmProblem {
        requireOwnSite(request.headers());
        ServiceRequestContext route = Objects.requireNonNull(request.route(), "it comes by its route");
        QueryParams parameters = route.queryParams();
        String inPath = route.pathParam("topic");
        return handler.answer(DtmRequest.of(request,
                DtmGrpcRequests.topic(inPath == null ? parameters.get("topic", "") : inPath, parameters.get("url", ""),
                        parameters.get("remark", "")),
                DtmRequest.HTTP)).thenApply(DtmHttp::response);
    }

    /** Some of dtm's GET requests change state. A page of another origin can make a browser send one without the Origin header. */
    private static void requireOwnSite(RequestHeaders headers) throws DtmProblem {
        if (!OWN_SITES.contains(headers.get("sec-fetch-site", "none"))) {
            throw new DtmProblem(ErrorCode.FORBIDDEN, "the request comes from a web page of another origin", null);
        }
    }

    private interface QueryHandler {
        CompletableFuture<AggregatedHttpResponse> answer(DtmQuery query) throws DtmProblem;
    }
}
