package io.holdfast.migration.dtm;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.holdfast.router.internal.dtm.DtmTransaction;
import java.time.Instant;
import java.util.List;

/** What Holdfast needs to respond to a retry of a transaction that finished on dtm. */
@JsonNaming(SnakeCaseStrategy.class)
public record DtmOutcome(String gid, String transType, String status, String rollbackReason, String result,
        String customData, String createTime, long ageSeconds) {

    /**
     * Holdfast's response to a batch.
     *
     * @param kept the gids that the server took over, or that failed there too
     * @param conflicts the gids that belong to other transactions there
     * @param retentionMillis the age beyond which it ignores an outcome
     */
    @JsonNaming(SnakeCaseStrategy.class)
    public record Receipt(long copied, List<String> kept, List<String> conflicts, long retentionMillis) {}

    /** Returns the outcome of a finished transaction. */
    public static DtmOutcome of(DtmTransaction finished, long ageMillis) {
        return new DtmOutcome(finished.gid(), finished.transType(), finished.status(), finished.rollbackReason(),
                finished.result(),
                finished.transType().equals("workflow") ? finished.customData() : "",
                finished.begunMillis().stream().mapToObj(millis -> Instant.ofEpochMilli(millis).toString()).findFirst()
                        .orElse(""),
                Math.min(Integer.MAX_VALUE, ageMillis / 1_000));
    }
}
