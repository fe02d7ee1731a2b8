package io.holdfast.delivery.scaling;

import java.time.Duration;

/**
 * The thresholds for starting and stopping workers.
 *
 * @param least       the smallest number of workers
 * @param most        the largest number of workers
 * @param busyCalls   more waiting calls than this, on average over {@code busyFor}, require more workers
 * @param busyFor     see {@code busyCalls}
 * @param busyCpu     a higher processor load during all of {@code busyCpuFor} requires more workers
 * @param busyCpuFor  see {@code busyCpu}
 * @param idleCalls   fewer waiting calls than this, on average over {@code idleFor}, allow fewer workers
 * @param idleFor     see {@code idleCalls}
 * @param idleCpu     ... if the processor load was lower during all of {@code idleCpuFor}
 * @param idleCpuFor  see {@code idleCpu}
 * @param firstHold   how long no worker is stopped after one was started
 * @param longestHold {@code firstHold} doubles up to this value when a worker has to be started soon after one was stopped
 */
public record ScalingBounds(int least, int most, double busyCalls, Duration busyFor, double busyCpu,
        Duration busyCpuFor, double idleCalls, Duration idleFor, double idleCpu, Duration idleCpuFor,
        Duration firstHold, Duration longestHold) {

    public ScalingBounds {
        if (least < 0 || most < least) {
            throw new IllegalArgumentException("workers: at least " + least + ", at most " + most);
        }
    }

    /** The default thresholds. */
    public static ScalingBounds between(int least, int most) {
        return new ScalingBounds(least, most, 50, Duration.ofSeconds(10), 0.8, Duration.ofSeconds(60), 10,
                Duration.ofSeconds(30), 0.3, Duration.ofSeconds(60), Duration.ofSeconds(60), Duration.ofMinutes(16));
    }
}
