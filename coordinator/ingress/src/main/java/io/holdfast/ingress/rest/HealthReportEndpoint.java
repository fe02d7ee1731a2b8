package io.holdfast.ingress.rest;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.admin.health.HealthReporter;
import io.holdfast.admin.health.Thresholds;
import io.holdfast.ingress.http.Entrance;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Serves the health report. */
public final class HealthReportEndpoint {

    private static final String UNUSED = "unusedSeconds";
    private static final String REJECTING = "rejectingSeconds";
    private static final String LOCKED = "lockedSeconds";

    private final Entrance entrance;
    private final HealthReporter reporter;

    public HealthReportEndpoint(Entrance entrance, HealthReporter reporter) {
        this.entrance = entrance;
        this.reporter = reporter;
    }

    public void bind(ServerBuilder server) {
        new RestRoutes(server, entrance).get(HealthReporter.PATH, "getHealthReport", this::get);
    }

    private CompletableFuture<AggregatedHttpResponse> get(RestRequest request) {
        QueryFields query = request.query(UNUSED, REJECTING, LOCKED);
        Thresholds thresholds = new Thresholds(seconds(query, UNUSED, Thresholds.DEFAULT.unused()),
                seconds(query, REJECTING, Thresholds.DEFAULT.rejecting()),
                seconds(query, LOCKED, Thresholds.DEFAULT.locked()));
        return reporter.report(request.coordinator(), request.caller(), thresholds, request.readers())
                .thenApply(RestAnswers::ok);
    }

    private static Duration seconds(QueryFields query, String name, Duration fallback) {
        return Duration.ofSeconds(query.number(name, (int) fallback.toSeconds(), 1, Thresholds.MAX_SECONDS));
    }
}
