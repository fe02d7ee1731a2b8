package io.holdfast.admin.health;

import java.time.Duration;

/**
 * The durations after which a condition becomes a finding.
 *
 * @param unused    for a token that nobody presents
 * @param rejecting for continuous rejections
 * @param locked    for a transaction that holds row locks; five times the default timeout of Seata's clients
 */
public record Thresholds(Duration unused, Duration rejecting, Duration locked) {

    public static final Thresholds DEFAULT = new Thresholds(Duration.ofDays(7), Duration.ofMinutes(10),
            Duration.ofMinutes(5));
    public static final int MAX_SECONDS = 365 * 86_400;
}
