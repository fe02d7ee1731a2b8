package io.holdfast.client.internal.remote;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends trace fields only to a coordinator that accepts them. Thread-safe. */
final class TraceSupport {

    private static final String FEATURE = "trace-context";

    private final Handshake handshake;

    TraceSupport(Handshake handshake) {
        this.handshake = handshake;
    }

    /** @param limit the time limit of the request that would carry the fields */
    boolean isAccepted(Duration limit) {
        return handshake.supports(FEATURE, limit);
    }

    /** During a rolling upgrade, a request can reach an older node. That node rejects it before it has any effect. */
    <Q, R> R send(Q traced, Q plain, Function<Q, R> call) {
        try {
            return call.apply(traced);
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.INVALID_ARGUMENT
                    || !isUnknownField(e.getStatus().getDescription()) || traced.equals(plain)) {
                throw e;
            }
            handshake.forgetFeatures();
            return call.apply(plain);
        }
    }

    static boolean isUnknownField(@Nullable String refusal) {
        return refusal != null && refusal.startsWith("unknown field");
    }
}
