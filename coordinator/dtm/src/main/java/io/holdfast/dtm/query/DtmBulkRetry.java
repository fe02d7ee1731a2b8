package io.holdfast.dtm.query;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import io.holdfast.admission.access.Session;
import io.holdfast.api.State;
import io.holdfast.core.Command;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.core.Reply;
import io.holdfast.dtm.format.DtmHttp;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** One {@code resetCronTime}: retries the transactions whose backoff is longer than a threshold. It does not shorten a delay or a timeout. */
public final class DtmBulkRetry {

    /** dtm's default: three times its default {@code timeout_to_fail}. */
    private static final long DEFAULT_THRESHOLD_SECONDS = 105;
    private static final int PAGE_SIZE = 1_000;
    private static final List<State> UNFINISHED = Arrays.stream(State.values()).filter(state -> !state.isFinished())
            .toList();

    private final Session session;
    private final Coordinator coordinator;
    private final Executor executor;
    private final long thresholdMillis;
    private final int limit;
    /** The transactions that have waited longest, so that repeated requests reach all of them. */
    private final PriorityQueue<Candidate> candidates = new PriorityQueue<>(
            Comparator.comparingLong(Candidate::waitedMillis));
    private boolean hasRemaining;

    private record Candidate(String gid, long waitedMillis) {}

    public DtmBulkRetry(Session session, DtmQuery query) throws DtmProblem {
        this.session = session;
        this.coordinator = query.coordinator();
        this.executor = query.executor();
        this.thresholdMillis = query.number("timeout", DEFAULT_THRESHOLD_SECONDS, 0, Integer.MAX_VALUE)
                * 1_000;
        this.limit = query.limit();
    }

    public CompletableFuture<AggregatedHttpResponse> run() {
        return scan("").thenCompose(scanned -> retry()).thenApply(
                count -> DtmHttp.ok(Answers.object().put("has_remaining", hasRemaining).put("succeed_count", count)));
    }

    private CompletableFuture<Page> scan(String cursor) {
        return coordinator.list(new ListQuery(UNFINISHED, null, "", 0, 0, cursor, PAGE_SIZE)).thenComposeAsync(page -> {
            for (int i = 0; i < page.transactions().size(); i++) {
                // A retry would also repeat a blocked branch or recover a state machine, which an operator has to check first.
                if (!page.transactions().get(i).hasResources()) {
                    consider(page.transactions().get(i).gid(), page.calls().get(i));
                }
            }
            return page.nextCursor().isEmpty() ? completedFuture(page) : scan(page.nextCursor());
        }, executor);
    }

    private void consider(String gid, List<PendingCall> calls) {
        calls.stream().filter(this::isBackingOff).mapToLong(PendingCall::lastAttemptAgoMillis).max()
                .ifPresent(waited -> candidates.add(new Candidate(gid, waited)));
        if (candidates.size() > limit) {
            candidates.remove();
            hasRemaining = true;
        }
    }

    private boolean isBackingOff(PendingCall call) {
        return !call.lastError().isEmpty() && call.nextAttemptInMillis() > thresholdMillis;
    }

    private CompletableFuture<Integer> retry() {
        List<CompletableFuture<Reply>> replies = session.submitAll(candidates.stream()
                .map(candidate -> new Command.Operate(candidate.gid(), OperatorAction.RETRY, DtmOperations.ACTOR,
                        "resetCronTime"))
                .toList());
        return CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new)).thenComposeAsync(all -> {
            int retried = 0;
            for (CompletableFuture<Reply> reply : replies) {
                if (reply.join() instanceof Reply.Refused refused && refused.transaction() == null) {
                    return CompletableFuture.failedFuture(new DtmProblem(refused.code(), refused.message(), null));
                }
                retried += reply.join() instanceof Reply.Done ? 1 : 0;
            }
            return completedFuture(retried);
        }, executor);
    }
}
