package io.holdfast.move.dtm;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.OptionalLong;

/**
 * A global transaction as dtm reports it.
 *
 * @param result           the return value of a workflow, in Base64
 * @param options          JSON text of the options
 * @param customData       text supplied by the caller; for a concurrent Saga it holds the dependencies between steps
 * @param nextCronInterval the current retry interval in seconds
 * @param steps            empty on dtm's SQL stores
 */
@JsonNaming(SnakeCaseStrategy.class)
public record DtmTransaction(String gid, String transType, String status, String rollbackReason, String result,
        String options,
        String customData, String queryPrepared, String createTime, String updateTime, String nextCronTime,
        long nextCronInterval,
        List<SagaStep> steps) {

    /** The statuses of transactions that dtm is still processing. */
    public static final List<String> OPEN_STATUSES = List.of("prepared", "submitted", "aborting");

    static final DtmTransaction UNKNOWN = new DtmTransaction("", "", "", "", "", "", "", "", "", "", "", 0, List.of());

    /** The URLs of a Saga step. An empty URL succeeds without a call. */
    public record SagaStep(String action, String compensate) {}

    /** Returns when the transaction began, or else its last update: on Redis and BoltDB, a finished workflow has no creation time. */
    public OptionalLong begunMillis() {
        return epochMillis(createTime.isEmpty() ? updateTime : createTime);
    }

    /** Converts a timestamp field to epoch milliseconds; empty if it is missing or malformed. */
    public static OptionalLong epochMillis(String timestamp) {
        try {
            return OptionalLong.of(OffsetDateTime.parse(timestamp).toInstant().toEpochMilli());
        } catch (DateTimeException e) {
            return OptionalLong.empty();
        }
    }
}
