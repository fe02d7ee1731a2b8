package io.holdfast.ingress.rest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import io.holdfast.admin.command.BatchCommand;
import io.holdfast.api.Mode;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.operations.Beginning;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.ingress.api.NativeApi;
import io.holdfast.protocol.Answers;
import java.util.Set;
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

    RestHandlers(NativeApi api, boolean isServerPaused) {
        this.api = api;
        this.isServerPaused = isServerPaused;
    }

    CompletableFuture<AggregatedHttpResponse> newGids(RestRequest request) {
        int count = request.query(Set.of("count"), Set.of()).number("count", 1, 1, Bounds.MAX_AT_ONCE);
        ObjectNode body = Answers.object();
        ArrayNode gids = body.putArray("gids");
        api.operations().newGids(request.coordinator(), count).forEach(gids::add);
        return CompletableFuture.completedFuture(RestAnswers.ok(body));
    }

    CompletableFuture<AggregatedHttpResponse> begin(RestRequest request) {
        return begin(request, null);
    }

    CompletableFuture<AggregatedHttpResponse> beginSaga(RestRequest request) {
        return begin(request, Mode.SAGA);
    }

    private CompletableFuture<AggregatedHttpResponse> begin(RestRequest request, @Nullable Mode mode) {
        request.requireNoQuery();
        Beginning beginning = RequestJson.beginning(request.body(), request.headers(), mode);
        return answer(request, api.operations().begin(request.coordinator(), beginning), RestHandlers::begun);
    }

    private static AggregatedHttpResponse begun(Reply.Done done) {
        return done.changed() ? RestAnswers.created(done.transaction(), status(done)) : RestAnswers.ok(status(done));
    }

    CompletableFuture<AggregatedHttpResponse> register(RestRequest request) {
        request.requireNoQuery();
        RequestJson.Registration registration = RequestJson.register(request.body());
        return answer(request,
                api.operations().register(request.coordinator(), request.gid(), registration.branches(),
                        registration.joined(),
                        registration.tried()),
                done -> RestAnswers.ok(status(done)));
    }

    CompletableFuture<AggregatedHttpResponse> decide(RestRequest request) {
        request.requireNoQuery();
        Command.Decide decide = RequestJson.decision(request.gid(), request.body());
        return answer(request,
                api.operations().decide(request.coordinator(),
                        request.caller().isOperator() ? decide.asOperator() : decide),
                done -> RestAnswers.state(done.transaction(), status(done)));
    }

    CompletableFuture<AggregatedHttpResponse> prepare(RestRequest request) {
        request.requireNoQuery();
        return answer(request,
                api.operations().prepare(request.coordinator(), RequestJson.preparation(request.gid(), request.body())),
                done -> RestAnswers.ok(status(done)));
    }

    CompletableFuture<AggregatedHttpResponse> resolve(RestRequest request) {
        request.requireNoQuery();
        JsonBody body = JsonBody.parse(request.body(), RequestJson.RESOLVE);
        return answer(request,
                api.operations().resolve(request.coordinator(), request.gid(), RequestJson.decision(body),
                        body.text("reason")),
                done -> RestAnswers.state(done.transaction(), status(done)));
    }

    CompletableFuture<AggregatedHttpResponse> block(RestRequest request) {
        request.requireNoQuery();
        return answer(request, api.operations().block(request.coordinator(), request.gid()), RestHandlers::begun);
    }

    CompletableFuture<AggregatedHttpResponse> heartbeat(RestRequest request) {
        request.requireNoQuery();
        return answer(request, api.operations().heartbeat(request.coordinator(), RequestJson.heartbeat(request.body())),
                alive -> {
                    ObjectNode body = Answers.object().put("noted", alive.noted());
                    ArrayNode ignored = body.putArray("ignored");
                    alive.ignored().forEach(ignored::add);
                    return RestAnswers.ok(body);
                });
    }

    CompletableFuture<AggregatedHttpResponse> operate(RestRequest request) {
        request.requireNoQuery();
        RequestJson.OperatorRequest order = RequestJson.operator(request.body(),
                RequestJson.action(request.path("action")));
        return answer(request,
                api.operate(request.coordinator(), request.gid(), order.order(), order.confirmGid(), order.force()),
                done -> RestAnswers.ok(status(done)));
    }

    CompletableFuture<AggregatedHttpResponse> operateAll(RestRequest request) {
        request.requireNoQuery();
        RequestJson.BatchRequest batch = RequestJson.batch(request.body(), RequestJson.action(request.path("action")));
        return api.operateAll(request.received().session(), request.coordinator(), batch.order())
                .thenApplyAsync(result -> batch(result, batch.hasEmptyStates()), request.readers());
    }

    private static AggregatedHttpResponse batch(BatchCommand.Result result, boolean hasEmptyStates) {
        ObjectNode body = Answers.object().put("dryRun", result.dryRun()).put("matched", result.gids().size());
        if (hasEmptyStates) {
            body.put("warning", "filter.states is empty and was ignored; only the other conditions apply");
        }
        if (!result.nextCursor().isEmpty()) {
            body.put("nextCursor", result.nextCursor());
        }
        ArrayNode gids = body.putArray("gids");
        result.gids().forEach(gids::add);
        body.put("applied", result.applied());
        NoticeJson.put(body, "notices", result.notices());
        ArrayNode refused = body.putArray("refused");
        result.refused().forEach(one -> refused.addObject().put("gid", one.gid()).put("code", one.code())
                .put("message", one.message()));
        return RestAnswers.ok(body);
    }

    CompletableFuture<AggregatedHttpResponse> get(RestRequest request) {
        request.requireNoQuery();
        return api.operations().find(request.coordinator(), request.gid()).thenApplyAsync(view -> {
            ObjectNode body = TransactionJson.view(view, request.lockJson());
            NoticeJson.putConsequences(body, api.consequences(), view.transaction());
            return RestAnswers.ok(isServerPaused ? body.put("serverPaused", true) : body);
        }, request.readers());
    }

    CompletableFuture<AggregatedHttpResponse> waitForEnd(RestRequest request) {
        int millis = request.query(Set.of("timeoutMillis"), Set.of()).number("timeoutMillis",
                Bounds.DEFAULT_WAIT_MILLIS, 0, Bounds.MAX_WAIT_MILLIS);
        return answer(request, api.waitForEnd(request.coordinator(), request.gid(), millis, request.ended()),
                transaction -> RestAnswers.state(transaction, TransactionJson.status(transaction)));
    }

    private static ObjectNode status(Reply.Done done) {
        return TransactionJson.status(done.transaction(), done.changed());
    }

    private static <T> CompletableFuture<AggregatedHttpResponse> answer(RestRequest request,
            CompletableFuture<T> result, Function<T, AggregatedHttpResponse> answer) {
        return result.thenApplyAsync(answer, request.loop());
    }
}
