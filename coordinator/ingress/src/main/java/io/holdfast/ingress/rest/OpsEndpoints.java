package io.holdfast.ingress.rest;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.Route;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.admin.json.ApiJson;
import io.holdfast.ingress.http.ServerMetrics;
import io.holdfast.protocol.Answers;
import io.holdfast.runtime.Lifecycle;
import io.holdfast.runtime.Lifecycle.Phase;
import io.holdfast.runtime.Readiness;
import java.util.concurrent.CompletableFuture;

/** Health, metrics and ping. */
public final class OpsEndpoints {

    /** The content type of the text format of Prometheus. */
    private static final MediaType PROMETHEUS = MediaType.parse("text/plain; version=0.0.4; charset=utf-8");

    private final Lifecycle lifecycle;
    private final ServerMetrics metrics;

    public OpsEndpoints(Lifecycle lifecycle, ServerMetrics metrics) {
        this.lifecycle = lifecycle;
        this.metrics = metrics;
    }

    public void bind(ServerBuilder server) {
        health(server, "/health/live", "live", (context, request) -> Answers.response(HttpStatus.OK,
                Answers.object().put("status", "live")));
        health(server, "/health/ready", "ready", (context, request) -> ready());
        HttpService scrape = (context, request) -> HttpResponse.of(CompletableFuture.supplyAsync(
                () -> HttpResponse.of(HttpStatus.OK, PROMETHEUS, metrics.scrape()), context.blockingTaskExecutor()));
        get(server, "/metrics", "metrics", scrape);
        get(server, "/api/metrics", "metrics", scrape);
        HttpService ping = (context, request) -> Answers.response(HttpStatus.OK, Answers.object().put("msg", "pong"));
        server.service("/api/ping", metrics.measured("ping", ping));
    }

    /** HAProxy sends OPTIONS by default, and considers a server down that refuses it. */
    private void health(ServerBuilder server, String path, String name, HttpService service) {
        server.service(Route.builder().path(path).methods(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS).build(),
                metrics.measured(name, service));
    }

    private void get(ServerBuilder server, String path, String name, HttpService service) {
        server.route().path(path).methods(HttpMethod.GET, HttpMethod.HEAD).build(metrics.measured(name, service));
    }

    private HttpResponse ready() {
        return HttpResponse.of(lifecycle.serves().thenApply(readiness -> {
            Phase phase = lifecycle.phase();
            boolean isReady = phase == Phase.READY && readiness == Readiness.READY;
            String status = ApiJson.name(phase == Phase.READY ? readiness : phase);
            return Answers.response(isReady ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE,
                    Answers.object().put("status", status));
        }));
    }
}
