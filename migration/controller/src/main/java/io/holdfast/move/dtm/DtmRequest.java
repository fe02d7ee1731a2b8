package io.holdfast.move.dtm;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request of dtm's protocol that changes a transaction. The record is the request body. */
@JsonNaming(SnakeCaseStrategy.class)
@JsonInclude(JsonInclude.Include.NON_NULL)
public sealed interface DtmRequest {

    /** Returns the last segment of the request path. */
    String endpoint();

    /** The fields that clients repeat in every request for a transaction. */
    @JsonNaming(SnakeCaseStrategy.class)
    record Header(String gid, String transType, @JsonUnwrapped DtmOptions options) {}

    /** Begins a TCC with a timeout in seconds. */
    record Prepare(@JsonUnwrapped Header header, int timeoutToFail) implements DtmRequest {
        @Override
        public String endpoint() {
            return "prepare";
        }
    }

    /** Adds a branch to a TCC. */
    record RegisterBranch(@JsonUnwrapped Header header, String branchId, String data, String confirm,
            String cancel) implements DtmRequest {
        @Override
        public String endpoint() {
            return "registerBranch";
        }
    }

    /** Confirms a TCC. */
    record Confirm(@JsonUnwrapped Header header) implements DtmRequest {
        @Override
        public String endpoint() {
            return "submit";
        }
    }

    /** Cancels a TCC. */
    record Cancel(@JsonUnwrapped Header header) implements DtmRequest {
        @Override
        public String endpoint() {
            return "abort";
        }
    }

    /** Begins a Saga. */
    record SubmitSaga(@JsonUnwrapped Header header, @Nullable Integer timeoutToFail, @Nullable String customData,
            @Nullable Boolean concurrent, List<DtmTransaction.SagaStep> steps,
            List<String> payloads) implements DtmRequest {
        @Override
        public String endpoint() {
            return "submit";
        }
    }

    /** Schedules the next retry immediately. */
    record RetryNow(String gid) implements DtmRequest {
        @Override
        public String endpoint() {
            return "resetNextCronTime";
        }
    }

    /** Stops a transaction without making its pending calls. */
    record ForceStop(String gid) implements DtmRequest {
        @Override
        public String endpoint() {
            return "forceStop";
        }
    }
}
