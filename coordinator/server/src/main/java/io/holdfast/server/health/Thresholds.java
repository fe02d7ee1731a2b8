package io.holdfast.server.health;

import java.time.Duration;

/**
 * The durations after which a condition becomes a finding.
 *
 * @param unused    for a token that nobody presents
 * @param rejecting for continuous rejections
 */
public record Thresholds(Duration unused, Duration rejecting) {

    public static final Thresholds DEFAULT = new Thresholds(Duration.ofDays(7), Duration.ofMinutes(10));
    public static final int MAX_SECONDS = 365 * 86_400;
}
