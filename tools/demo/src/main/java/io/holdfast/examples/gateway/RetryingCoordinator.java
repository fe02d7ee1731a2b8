package io.holdfast.examples.gateway;

import io.holdfast.examples.fault.FaultCounts;
import io.holdfast.examples.fault.FaultKind;
import io.holdfast.examples.fault.FaultPlan;
import io.holdfast.examples.rest.Branch;
import io.holdfast.examples.rest.Reply;
import io.holdfast.examples.rest.RestClient;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Uses the coordinator as a client should: without an answer it repeats the request with the same ids, for a limited time. TCC uses the
 * native interface, Sagas that of dtm. It also loses some answers on purpose. Thread-safe.
 */
final class RetryingCoordinator {
    /** Deadline of a TCC; long enough for repeated Trys and one restart of the coordinator. */
    private static final long DEADLINE_MILLIS = 30_000;
    /** The stuck order needs attention after ten attempts, which would take minutes with the default backoff. */
    private static final Duration STUCK_BACKOFF = Duration.ofMillis(10);
    private static final int RETRY_SECONDS = 25;
    private static final long FIRST_PAUSE_MILLIS = 100;
    private static final long LONGEST_PAUSE_MILLIS = 800;

    private interface Request {
        Reply send() throws InterruptedException;
    }

    private final RestClient rest;
    private final DtmSagas dtm;
    private final @Nullable FaultPlan faults;
    private final FaultCounts counts;

    /**
     * @param faults chooses the answers to lose; null for none
     * @param counts counts them
     */
    RetryingCoordinator(RestClient rest, DtmSagas dtm, @Nullable FaultPlan faults, FaultCounts counts) {
        this.rest = rest;
        this.dtm = dtm;
        this.faults = faults;
        this.counts = counts;
    }

    Reply begin(String gid, List<Branch> branches) throws InterruptedException {
        return ask(gid, "begin", () -> gid.endsWith(FaultPlan.STUCK)
                ? rest.begin(gid, DEADLINE_MILLIS, branches, STUCK_BACKOFF)
                : rest.begin(gid, DEADLINE_MILLIS, branches));
    }

    /** As {@link #begin}, without retries. */
    Reply beginOnce(String gid, List<Branch> branches) throws InterruptedException {
        return rest.begin(gid, DEADLINE_MILLIS, branches);
    }

    Reply confirm(String gid) throws InterruptedException {
        return ask(gid, "confirm", () -> rest.confirm(gid));
    }

    Reply cancel(String gid, String reason) throws InterruptedException {
        return ask(gid, "cancel", () -> rest.cancel(gid, reason));
    }

    /** Submits a Saga. If it was submitted before and has progressed since, that counts as a success. */
    Reply submitSaga(String gid, List<DtmSagas.Step> steps) throws InterruptedException {
        return ask(gid, "submit", () -> dtm.submit(gid, steps));
    }

    /** Waits for the end of a transaction, for a limited time. */
    Reply await(String gid, Duration atMost) throws InterruptedException {
        return rest.await(gid, atMost);
    }

    /** Queries a transaction once. */
    Reply get(String gid) throws InterruptedException {
        return rest.get(gid);
    }

    private Reply ask(String gid, String what, Request request) throws InterruptedException {
        Backoff backoff = new Backoff(FIRST_PAUSE_MILLIS, LONGEST_PAUSE_MILLIS, RETRY_SECONDS);
        int attempt = 1;
        Reply answer = sendOnce(gid, what, attempt, request);
        while (answer instanceof Reply.Unknown && backoff.pause()) {
            attempt++;
            answer = sendOnce(gid, what, attempt, request);
        }
        return answer;
    }

    private Reply sendOnce(String gid, String what, int attempt, Request request) throws InterruptedException {
        Reply answer = request.send();
        if (faults == null || !faults.losesCoordinatorReply(gid, what, attempt)) {
            return answer;
        }
        counts.injected(FaultKind.LOST_COORDINATOR_REPLY);
        if (answer instanceof Reply.State) {
            counts.hit(FaultKind.LOST_COORDINATOR_REPLY);
        }
        return new Reply.Unknown("injected fault: response lost");
    }
}
