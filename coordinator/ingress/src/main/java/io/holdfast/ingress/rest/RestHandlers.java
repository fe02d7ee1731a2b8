package io.holdfast.ingress.rest;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import io.holdfast.admin.overview.Overviews;
import io.holdfast.api.Mode;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.operations.Beginning;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.ingress.api.NativeApi;
import io.holdfast.ingress.view.BatchView;
import io.holdfast.ingress.view.OperatorView;
import io.holdfast.ingress.view.StatusView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The operation of each endpoint. Answers are built on the event loop or, if they may be large, on an executor: the engine completes its
 * futures on the thread of the core, which must not be delayed.
 */
final class RestHandlers {

    private final NativeApi api;
    private final boolean isServerPaused;
    private final Overviews overviews = new Overviews();

    private record Gids(List<String> gids) {}

    private record Heartbeats(int noted, List<String> ignored) {}

    RestHandlers(NativeApi api, boolean isServerPaused) {
        this.api = api;
        this.isServerPaused = isServerPaused;
    }

    CompletableFuture<AggregatedHttpResponse> newGids(RestRequest request) {
        int count = request.query("count").number("count", 1, 1, Bounds.MAX_AT_ONCE);
        return CompletableFuture
                .completedFuture(RestAnswers.ok(new Gids(api.operations().newGids(request.coordinator(), count))));
    }

    CompletableFuture<AggregatedHttpResponse> begin(RestRequest request) {
        return begin(request, null);
    }

    CompletableFuture<AggregatedHttpResponse> beginSaga(RestRequest request) {
        return begin(request, Mode.SAGA);
    }

    private CompletableFuture<AggregatedHttpResponse> begin(RestRequest request, @Nullable Mode mode) {
        Beginning beginning = RequestJson.beginning(request.body(), request.headers(), mode);
        return answer(request, api.operations().begin(request.coordinator(), beginning), RestHandlers::begun);
    }

    private static AggregatedHttpResponse begun(Reply.Done done) {
        return done.changed()
                ? RestAnswers.created(done.transaction(), StatusView.after(done))
                : RestAnswers.ok(StatusView.after(done));
    }

    CompletableFuture<AggregatedHttpResponse> register(RestRequest request) {
        RequestJson.Registration registration = RequestJson.register(request.body());
        return answer(request,
                api.operations().register(request.coordinator(), request.gid(), registration.branches(),
                        registration.joined(),
                        registration.tried()),
                done -> RestAnswers.ok(StatusView.after(done)));
    }

    CompletableFuture<AggregatedHttpResponse> decide(RestRequest request) {
        Command.Decide decide = RequestJson.decision(request.gid(), request.body());
        return answer(request,
                api.operations().decide(request.coordinator(),
                        request.caller().isOperator() ? decide.asOperator() : decide),
                done -> RestAnswers.state(done.transaction(), StatusView.after(done)));
    }

    CompletableFuture<AggregatedHttpResponse> prepare(RestRequest request) {
        return answer(request,
                api.operations().prepare(request.coordinator(), RequestJson.preparation(request.gid(), request.body())),
                done -> RestAnswers.ok(StatusView.after(done)));
    }

    CompletableFuture<AggregatedHttpResponse> resolve(RestRequest request) {
        JsonBody body = JsonBody.parse(request.body(), RequestJson.RESOLVE);
        return answer(request,
                api.operations().resolve(request.coordinator(), request.gid(), RequestJson.decision(body),
                        body.text("reason")),
                done -> RestAnswers.state(done.transaction(), StatusView.after(done)));
    }

    CompletableFuture<AggregatedHttpResponse> signal(RestRequest request) {
        return answer(request, api.signal(request.coordinator(), RequestJson.signal(request.gid(), request.body())),
                done -> RestAnswers.ok(StatusView.after(done)));
    }

    CompletableFuture<AggregatedHttpResponse> block(RestRequest request) {
        return answer(request, api.operations().block(request.coordinator(), request.gid()), RestHandlers::begun);
    }

    CompletableFuture<AggregatedHttpResponse> heartbeat(RestRequest request) {
        return answer(request, api.operations().heartbeat(request.coordinator(), RequestJson.heartbeat(request.body())),
                alive -> RestAnswers.ok(new Heartbeats(alive.noted(), alive.ignored())));
    }

    CompletableFuture<AggregatedHttpResponse> operate(RestRequest request) {
        RequestJson.OperatorRequest body = RequestJson.operator(request.body(),
                RequestJson.action(request.path("action")));
        return answer(request,
                api.operate(request.coordinator(), request.gid(), body.command(), body.confirmGid(), body.force()),
                done -> RestAnswers.ok(StatusView.after(done)));
    }

    CompletableFuture<AggregatedHttpResponse> operateAll(RestRequest request) {
        RequestJson.BatchRequest batch = RequestJson.batch(request.body(), RequestJson.action(request.path("action")));
        return api.operateAll(request.received().session(), request.coordinator(), batch.command())
                .thenApplyAsync(result -> RestAnswers.ok(BatchView.of(result, batch.warning())), request.readers());
    }

    CompletableFuture<AggregatedHttpResponse> get(RestRequest request) {
        return api.operations().find(request.coordinator(), request.gid()).thenApplyAsync(
                found -> RestAnswers
                        .ok(OperatorView.of(found, request.lockViews(), api.consequences(), isServerPaused)),
                request.readers());
    }

    CompletableFuture<AggregatedHttpResponse> overview(RestRequest request) {
        String prefix = request.query("tenant").tenantPrefix(request.caller());
        return overviews.get(request.coordinator(), request.caller(), prefix, request.readers())
                .thenApply(RestAnswers::ok);
    }

    CompletableFuture<AggregatedHttpResponse> waitForEnd(RestRequest request) {
        int millis = request.query("timeoutMillis").number("timeoutMillis",
                Bounds.DEFAULT_WAIT_MILLIS, 0, Bounds.MAX_WAIT_MILLIS);
        return answer(request, api.waitForEnd(request.coordinator(), request.gid(), millis, request.ended()),
                transaction -> RestAnswers.state(transaction, StatusView.of(transaction)));
    }

    private static <T> CompletableFuture<AggregatedHttpResponse> answer(RestRequest request,
            CompletableFuture<T> result, Function<T, AggregatedHttpResponse> answer) {
        return result.thenApplyAsync(answer, request.loop());
    }
}
