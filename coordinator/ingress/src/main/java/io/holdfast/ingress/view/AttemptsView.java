package io.holdfast.ingress.view;

import io.holdfast.admin.diagnosis.CallStatus;
import io.holdfast.admin.json.ApiJson;
import io.holdfast.admin.json.OmitEmpty;
import io.holdfast.engine.Coordinator.PendingCall;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The attempts of a pending call since this server started. */
public record AttemptsView(@OmitEmpty String lastError, int attempts, boolean inFlight,
        @RestOnly @Nullable CallStatus callStatus, @Nullable Instant lastAttemptAt, @Nullable Instant nextAttemptAt) {

    /** @param loggedError replaces the error of the call, which a restart discards */
    static AttemptsView of(@Nullable PendingCall call, String loggedError) {
        if (call == null) {
            return new AttemptsView(loggedError, 0, false, null, null, null);
        }
        long now = System.currentTimeMillis();
        return new AttemptsView(call.lastError().isEmpty() ? loggedError : call.lastError(), call.attempts(),
                call.inFlight(), CallStatus.of(call),
                call.lastAttemptAgoMillis() < 0 ? null : ApiJson.time(now - call.lastAttemptAgoMillis()),
                call.inFlight() ? null : ApiJson.time(now + call.nextAttemptInMillis()));
    }
}
