package io.holdfast.admin.diagnosis;

import io.holdfast.engine.Coordinator.PendingCall;

/** Why a call is still pending. Clients use it to explain a {@link Diagnosis} in another language. */
public enum CallStatus {
    NO_SLOT, BREAKER_OPEN, NOT_CALLED, RESPONSE, ONGOING, FAILING;

    public static CallStatus of(PendingCall call) {
        if (call.waitsForRoom()) {
            return NO_SLOT;
        }
        if (call.attempts() == 0) {
            // Without an attempt of its own, a call can only have the error that opened the breaker.
            return call.lastError().isEmpty() ? NOT_CALLED : BREAKER_OPEN;
        }
        if (call.lastError().isEmpty()) {
            return RESPONSE;
        }
        return call.lastError().equals(PendingCall.ONGOING) ? ONGOING : FAILING;
    }
}
