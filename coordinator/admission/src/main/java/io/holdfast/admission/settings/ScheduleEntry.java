package io.holdfast.admission.settings;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A minimum capacity during a time window.
 *
 * @param branch the branch whose instances are counted; null for workers
 */
public record ScheduleEntry(TimeWindow window, @Nullable String branch, int count) {

    /** Whether the entry applies. The start is inclusive and the end exclusive. */
    public boolean isActive(Instant now) {
        return window.contains(now);
    }
}
