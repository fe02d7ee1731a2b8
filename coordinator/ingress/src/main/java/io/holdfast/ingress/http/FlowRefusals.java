package io.holdfast.ingress.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpHeaderNames;
import io.grpc.Metadata;
import io.holdfast.engine.operations.FlowRefusal;
import io.holdfast.protocol.Answers;
import org.jspecify.annotations.Nullable;

/** Adds the rule and the retry delay to an error. Errors without a {@link FlowRefusal} stay unchanged. */
public final class FlowRefusals {

    private static final Metadata.Key<String> RULE = Metadata.Key.of("holdfast-rule", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> RETRY_AFTER = Metadata.Key.of("holdfast-retry-after-millis",
            Metadata.ASCII_STRING_MARSHALLER);

    private FlowRefusals() {
    }

    public static AggregatedHttpResponse rest(AggregatedHttpResponse error, @Nullable FlowRefusal refusal) {
        return refusal == null ? error : withFields(error, "", refusal);
    }

    public static AggregatedHttpResponse jsonRpc(AggregatedHttpResponse error, @Nullable FlowRefusal refusal) {
        return refusal == null ? error : withFields(error, "/error/data", refusal);
    }

    public static Metadata grpc(Metadata trailers, @Nullable FlowRefusal refusal) {
        if (refusal != null) {
            trailers.put(RULE, refusal.rule());
            trailers.put(RETRY_AFTER, Long.toString(refusal.retryAfterMillis()));
        }
        return trailers;
    }

    private static AggregatedHttpResponse withFields(AggregatedHttpResponse error, String pointer,
            FlowRefusal refusal) {
        JsonNode body = Answers.body(error);
        body.withObject(pointer).put("rule", refusal.rule()).put("retryAfterMillis", refusal.retryAfterMillis());
        AggregatedHttpResponse response = Answers.json(error.status(), body);
        return AggregatedHttpResponse.of(response.headers().toBuilder()
                .setLong(HttpHeaderNames.RETRY_AFTER, Math.ceilDiv(refusal.retryAfterMillis(), 1_000)).build(),
                response.content());
    }
}
