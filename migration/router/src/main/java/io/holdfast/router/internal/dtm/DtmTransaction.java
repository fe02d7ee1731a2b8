package io.holdfast.router.internal.dtm;

import io.holdfast.router.internal.json.Json;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * A global transaction as dtm reports it.
 *
 * @param result           the return value of a workflow, in Base64
 * @param options          JSON text of the options
 * @param customData       text supplied by the caller; for a concurrent Saga it holds the dependencies between steps
 * @param nextCronInterval the current retry interval in seconds
 * @param rowId            positive on dtm's SQL stores, 0 on its other stores, and -1 if the engine reports none
 * @param steps            empty on dtm's SQL stores
 */
public record DtmTransaction(String gid, String transType, String status, String rollbackReason, String result,
        String options, String customData, String queryPrepared, String createTime, String updateTime,
        String finishTime, String nextCronTime, long nextCronInterval, boolean waitResult, long rowId,
        List<SagaStep> steps) {

    /** The statuses of transactions that dtm is still processing. */
    public static final List<String> OPEN_STATUSES = List.of("prepared", "submitted", "aborting");
    /** What an engine reports for an unknown gid. */
    public static final DtmTransaction NONE = of(Map.of());

    /** The URLs of a Saga step. An empty URL succeeds without a call. */
    public record SagaStep(String action, String compensate) {}

    /** dtm omits empty values, so a missing field is empty. */
    static DtmTransaction of(Map<String, Object> json) {
        return new DtmTransaction(Json.text(json, "gid"), Json.text(json, "trans_type"), Json.text(json, "status"),
                Json.text(json, "rollback_reason"), Json.text(json, "result"), Json.text(json, "options"),
                Json.text(json, "custom_data"), Json.text(json, "query_prepared"), Json.text(json, "create_time"),
                Json.text(json, "update_time"), Json.text(json, "finish_time"), Json.text(json, "next_cron_time"),
                json.get("next_cron_interval") instanceof Number interval ? interval.longValue() : 0,
                Boolean.TRUE.equals(json.get("wait_result")),
                json.getOrDefault("ID", json.get("id")) instanceof Number id ? id.longValue() : -1,
                Json.objects(json.get("steps")).stream()
                        .map(step -> new SagaStep(Json.text(step, "action"), Json.text(step, "compensate"))).toList());
    }

    /** Returns whether dtm is still processing it. */
    public boolean isOpen() {
        return OPEN_STATUSES.contains(status);
    }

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
