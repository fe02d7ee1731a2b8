package io.holdfast.dtm;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.grpc.BindableService;
import io.holdfast.admission.access.Session;
import io.holdfast.admission.address.AddressGuard;
import io.holdfast.api.ErrorCode;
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
    private final DtmOperations operations;

    public DtmEndpoints(Entrance entrance, AddressGuard guard, DtmGidCase gids, int maxBranches, long xaDelayMillis,
            DtmCallOrder order) {
        this.entrance = entrance;
        this.gids = gids;
        this.handlers = new DtmHandlers(guard, gids, maxBranches, xaDelayMillis, order);
        this.operations = new DtmOperations();
    }

    /** @return the service for gRPC, which is bound together with the others of this protocol */
    public BindableService bind(ServerBuilder server) {
        Endpoints endpoints = new Endpoints(server, entrance, "dtm_",
                failure -> failure instanceof DtmProblem problem
                        ? DtmHttp.response(new DtmResult.Refused(problem))
                        : null);
        endpoints.bind(HttpMethod.GET, PREFIX + "version", "version", (context, request) -> DtmHttp
                .ok(Answers.object().put("version", "v" + Version.CURRENT)).toHttpResponse());
        get(endpoints, "newGid", (coordinator, context) -> now(
                DtmHttp.ok(Answers.object().put("gid", coordinator.newGid()).put("dtm_result", "SUCCESS"))));
        get(endpoints, "query", (coordinator, context) -> DtmQueries.query(coordinator, gids,
                context.queryParams(), context.blockingTaskExecutor()));
        get(endpoints, "all", (coordinator, context) -> DtmQueries.all(coordinator, context.queryParams(),
                context.blockingTaskExecutor()));
        get(endpoints, "scanKV", (coordinator, context) -> DtmValues.scan(coordinator, context.queryParams(),
                context.blockingTaskExecutor()));
        get(endpoints, "queryKV", (coordinator, context) -> DtmValues.query(coordinator, context.queryParams(),
                context.blockingTaskExecutor()));
        get(endpoints, "resetCronTime", (coordinator, context) -> {
            requireOwnSite(context.request().headers());
            return new DtmBulkRetry(Session.of(context), coordinator, context.queryParams(),
                    context.blockingTaskExecutor()).run();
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
        post(endpoints, "forceStop", operations::forceStop);
        post(endpoints, "resetNextCronTime", operations::resetNextCronTime);
        DtmJsonRpc jsonRpc = new DtmJsonRpc(handlers);
        endpoints.post(DtmJsonRpc.PATH, "json_rpc", request -> jsonRpc.answer(request));
        return new DtmGrpcService(handlers, entrance.tracing());
    }

    private static CompletableFuture<AggregatedHttpResponse> now(AggregatedHttpResponse answer) {
        return CompletableFuture.completedFuture(answer);
    }

    private static void get(Endpoints endpoints, String name, Query query) {
        endpoints.get(PREFIX + name, name, request -> query.answer(request.coordinator(),
                Objects.requireNonNull(request.route(), "a GET comes by its route")));
    }

    private static void post(Endpoints endpoints, String name, DtmHandlers.Handler handler) {
        endpoints.post(PREFIX + name, name, request -> handler.answer(
                new DtmRequest(request.coordinator(), request.headers(), DtmBody.parse(request.body()),
                        DtmRequest.HTTP, request.readers()))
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
        return handler.answer(new DtmRequest(request.coordinator(), request.headers(),
                DtmGrpcRequests.topic(inPath == null ? parameters.get("topic", "") : inPath, parameters.get("url", ""),
                        parameters.get("remark", "")),
                DtmRequest.HTTP, request.readers())).thenApply(DtmHttp::response);
    }

    /** Some of dtm's GET requests change state. A page of another origin can make a browser send one without the Origin header. */
    private static void requireOwnSite(RequestHeaders headers) throws DtmProblem {
        if (!OWN_SITES.contains(headers.get("sec-fetch-site", "none"))) {
            throw new DtmProblem(ErrorCode.FORBIDDEN, "the request comes from a web page of another origin", null);
        }
    }

    private interface Query {
        CompletableFuture<AggregatedHttpResponse> answer(Coordinator coordinator, ServiceRequestContext context)
                throws DtmProblem;
    }
}
