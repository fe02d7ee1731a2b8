package io.holdfast.engine.dispatch;

import io.holdfast.core.Check;

/**
 * Bounds of the dispatcher.
 *
 * @param maxInFlight            calls under way to all targets together
 * @param maxInFlightPerEndpoint calls under way to one path of a target (host and port); twice as many to all its paths.
 *                               A branch of connected services gets more if they have more slots
 * @param rampStart              the initial bound for a new target; it grows by one with each answer
 * @param rampAfterOutage        the initial bound for a target that is reachable again
 * @param floorPerEndpoint       timeouts never lower the bound of one path below this
 * @param breakerFailures        failures to connect in a row that open the breaker of a target
 * @param probeMinMillis         first wait before an open breaker lets one call through; doubles with each failed one
 * @param probeMaxMillis         upper bound of that wait
 * @param attentionAttempts      failed attempts of one call after which its transaction needs attention
 * @param errorNoteMillis        minimum time between two logged errors of one branch
 */
public record DispatchOptions(int maxInFlight, int maxInFlightPerEndpoint, int rampStart, int rampAfterOutage,
        int floorPerEndpoint, int breakerFailures, int probeMinMillis, int probeMaxMillis, int attentionAttempts,
        int errorNoteMillis) {

    public static final DispatchOptions DEFAULT = new DispatchOptions(4_096, 256, 64, 4, 32, 5, 500, 15_000, 10,
            60_000);

    public DispatchOptions {
        Check.that(maxInFlight > 0 && maxInFlightPerEndpoint > 0, "in-flight bounds must be positive: %s %s",
                maxInFlight,
                maxInFlightPerEndpoint);
        Check.that(rampStart > 0 && rampAfterOutage > 0 && floorPerEndpoint > 0, "ramps must be positive: %s %s %s",
                rampStart,
                rampAfterOutage, floorPerEndpoint);
        Check.that(breakerFailures > 0 && probeMinMillis > 0 && probeMaxMillis >= probeMinMillis,
                "breaker settings: %s %s %s", breakerFailures, probeMinMillis, probeMaxMillis);
        Check.that(attentionAttempts > 0 && errorNoteMillis >= 0, "attention settings: %s %s", attentionAttempts,
                errorNoteMillis);
    }

    public DispatchOptions withMaxInFlight(int total, int perEndpoint) {
        return new DispatchOptions(total, perEndpoint, Math.min(rampStart, perEndpoint),
                Math.min(rampAfterOutage, perEndpoint), floorPerEndpoint, breakerFailures, probeMinMillis,
                probeMaxMillis, attentionAttempts, errorNoteMillis);
    }
}
