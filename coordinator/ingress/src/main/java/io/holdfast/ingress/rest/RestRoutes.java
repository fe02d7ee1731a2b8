package io.holdfast.ingress.rest;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.admission.access.Session;
import io.holdfast.engine.Coordinator;
import io.holdfast.ingress.http.Endpoints;
import io.holdfast.ingress.http.Entrance;
import io.holdfast.protocol.Answers;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Binds endpoints of the native API, with its metric names and its error format. */
final class RestRoutes {

    private final Endpoints endpoints;

    /** May throw a refusal. */
    interface Handler extends Function<RestRequest, CompletableFuture<AggregatedHttpResponse>> {}

    RestRoutes(ServerBuilder server, Entrance entrance) {
        endpoints = new Endpoints(server, entrance, "v1_", RestAnswers::refusal);
    }

    /** @param operation names the endpoint in the metrics */
    void get(String path, String operation, Handler handler) {
        endpoints.get(path, operation, request -> handler.apply(new RestRequest(request)));
    }

    void post(String path, String operation, Handler handler) {
        endpoints.post(path, operation, request -> handler.apply(new RestRequest(request)));
    }

    /** Binds a GET whose response is streamed. */
    void stream(String path, String operation,
            BiFunction<Coordinator, ServiceRequestContext, CompletableFuture<HttpResponse>> open) {
        endpoints.bind(HttpMethod.GET, path, operation, (context, request) -> {
            Coordinator coordinator = Session.of(context).coordinator();
            return coordinator == null
                    ? Answers.starting().toHttpResponse()
                    : HttpResponse.of(CompletableFuture.completedFuture(coordinator)
                            .thenCompose(ready -> open.apply(ready, context))
                            .exceptionally(failure -> endpoints.failed(context.path(), failure).toHttpResponse()));
        });
    }

    /** Rejects every query parameter. */
    static Handler withoutQuery(Handler handler) {
        return request -> {
            request.query();
            return handler.apply(request);
        };
    }
}
