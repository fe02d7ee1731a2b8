package io.holdfast.server.dtm;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.QueryParams;
import io.holdfast.api.State;
import io.holdfast.core.Command;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.core.Reply;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.server.http.Answers;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

/** One {@code resetCronTime}: retries the transactions whose backoff is longer than a threshold. It does not shorten a delay or a timeout. */
final class DtmBulkRetry {

    /** dtm's default: three times its default {@code timeout_to_fail}. */
    private static final long DEFAULT_THRESHOLD_SECONDS = 105;
    private static final int PAGE_SIZE = 1_000;
    private static final List<State> UNFINISHED = Arrays.stream(State.values()).filter(state -> !state.isFinished())
            .toList();

    private final Coordinator coordinator;
    private final Executor executor;
    private final long thresholdMillis;
    private final int limit;
    private int retried;

    DtmBulkRetry(Coordinator coordinator, QueryParams parameters, Executor executor) throws DtmProblem {
        this.coordinator = coordinator;
        this.executor = executor;
        this.thresholdMillis = DtmQueries.number(parameters, "timeout", DEFAULT_THRESHOLD_SECONDS, 0, Integer.MAX_VALUE)
                * 1_000;
        this.limit = DtmQueries.limit(parameters);
    }

    CompletableFuture<AggregatedHttpResponse> run() {
        return scan("").thenApply(hasRemaining -> DtmHttp
                .ok(Answers.object().put("has_remaining", hasRemaining).put("succeed_count", retried)));
    }

    /** Completes with whether matching transactions remain. */
    private CompletableFuture<Boolean> scan(String cursor) {
        return coordinator.list(new ListQuery(UNFINISHED, null, "", 0, 0, cursor, PAGE_SIZE)).thenComposeAsync(
                page -> retry(
                        IntStream.range(0, page.transactions().size())
                                .filter(i -> page.calls().get(i).stream().anyMatch(this::isBackingOff))
                                .mapToObj(i -> page.transactions().get(i).gid()).toList(),
                        page.nextCursor()),
                executor);
    }

    private boolean isBackingOff(PendingCall call) {
        return !call.lastError().isEmpty() && call.nextAttemptInMillis() > thresholdMillis;
    }

    private CompletableFuture<Boolean> retry(List<String> gids, String nextCursor) {
        if (gids.isEmpty()) {
            return nextCursor.isEmpty() ? CompletableFuture.completedFuture(false) : scan(nextCursor);
        }
        if (retried == limit) {
            return CompletableFuture.completedFuture(true);
        }
        List<CompletableFuture<Reply>> replies = gids.stream().limit(limit - retried)
                .map(gid -> coordinator
                        .submit(new Command.Operate(gid, OperatorAction.RETRY, DtmOperations.ACTOR, "resetCronTime")))
                .toList();
        return CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new)).thenComposeAsync(all -> {
            for (CompletableFuture<Reply> reply : replies) {
                if (reply.join() instanceof Reply.Refused refused && refused.transaction() == null) {
                    return CompletableFuture.failedFuture(new DtmProblem(refused.code(), refused.message(), null));
                }
                retried += reply.join() instanceof Reply.Done ? 1 : 0;
            }
            return retry(gids.subList(replies.size(), gids.size()), nextCursor);
        }, executor);
    }
}
