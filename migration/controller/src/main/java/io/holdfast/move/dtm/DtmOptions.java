package io.holdfast.move.dtm;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import org.jspecify.annotations.Nullable;

/** The transaction options that a takeover copies. The values stay JSON, so that they reach Holdfast exactly as dtm stored them. */
@JsonNaming(SnakeCaseStrategy.class)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DtmOptions(@Nullable JsonNode requestTimeout, @Nullable JsonNode retryInterval,
        @Nullable JsonNode branchHeaders) {

    /** No option is set. */
    public static final DtmOptions NONE = new DtmOptions(null, null, null);

    public DtmOptions {
        requestTimeout = ifSet(requestTimeout);
        retryInterval = ifSet(retryInterval);
        branchHeaders = ifSet(branchHeaders);
    }

    private static @Nullable JsonNode ifSet(@Nullable JsonNode value) {
        return value == null || value.isNull() ? null : value;
    }
}
