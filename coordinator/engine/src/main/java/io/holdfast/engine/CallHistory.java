package io.holdfast.engine;

import io.holdfast.api.Operation;
import io.holdfast.core.Transaction;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The leader's record of its calls to participants, which does not include Trys. Thread-safe; futures complete on an engine thread. */
public interface CallHistory {

    /** The caller must have checked access to the transaction. */
    CompletableFuture<Attempts> attempts(Transaction transaction);

    /** The participants that have pending calls, or were called in the last hour. */
    CompletableFuture<ParticipantList> participants();

    /** How an attempt ended. The names are part of the REST API. */
    enum AttemptResult {
        SUCCESS,
        FAILURE,
        ONGOING,
        NOT_CONNECTED,
        TIMED_OUT,
        CONNECTION_LOST,
        UNEXPECTED_ANSWER,
        NOT_ALLOWED,
        NO_BODY,
        WORKER_LOST
    }

    /**
     * @param number counts the attempts of one call from 1; restarts after a pause or a change of leader
     * @param error  empty for none
     */
    record Attempt(String branchId, Operation operation, int number, long startWallMillis, int tookMillis,
            AttemptResult result, String error) {}

    /**
     * @param sinceWallMillis when this node became the leader
     * @param complete        false if attempts may be missing
     * @param attempts        those that have ended, oldest first
     */
    record Attempts(long sinceWallMillis, boolean complete, List<Attempt> attempts) {}

    /** @param complete false if there were more participants than are tracked */
    record ParticipantList(long sinceWallMillis, boolean complete, List<Participant> participants) {}

    /**
     * @param partition see {@link Participants#partition}
     * @param breaker   null while the circuit breaker is closed
     */
    record Participant(String target, String partition, @Nullable OpenBreaker breaker, Backlog backlog,
            Traffic traffic) {}

    record OpenBreaker(long sinceWallMillis, long nextProbeWallMillis) {}

    /** @param oldestWallMillis when the oldest transaction with a pending call began; 0 for none */
    record Backlog(int calls, int inFlight, long oldestWallMillis) {}

    /**
     * @param failingSinceWallMillis the start of the current run of failed attempts; 0 for none
     * @param minutes                the last hour, oldest first
     * @param baseline               the minute of the last hour with the lowest median; null if there were too few calls
     */
    record Traffic(@Nullable Attempt last, long failingSinceWallMillis, List<Minute> minutes,
            @Nullable Latency baseline, Trend trend) {}

    record Minute(int calls, int failed, @Nullable Latency latency) {}

    /** The durations of the definite responses and timeouts in the minute before {@code endWallMillis}. */
    record Latency(long endWallMillis, int samples, int p50Millis, int p95Millis) {}

    /** The last minute compared with the baseline. */
    enum Trend {
        NORMAL, SLOWER, UNKNOWN
    }
}
