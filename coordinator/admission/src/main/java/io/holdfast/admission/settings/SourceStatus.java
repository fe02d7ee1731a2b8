package io.holdfast.admission.settings;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The result of the latest read of the source.
 *
 * @param document the document in force; null if there has never been a valid one
 * @param copy its text
 * @param refusal why the latest document was refused; null if it was accepted
 * @param failure why the source cannot be read; null if it can
 * @param readAt the last successful read, or the start of the server; null without a source
 * @param isUnsaved whether the document in force could not be copied to the data directory
 */
public record SourceStatus(@Nullable SettingsDocument document, @Nullable SettingsCopy copy, @Nullable String refusal,
        @Nullable String failure,
        @Nullable Instant readAt, boolean isUnsaved, Reservations reservations) {

    static final SourceStatus NONE = new SourceStatus(null, null, null, null, null, false, Reservations.NONE);

    /** Twice the longest polling interval. A read that hangs reports no failure. */
    private static final long OVERDUE_SECONDS = 10;

    /** Returns how long the source has been unreadable; 0 while it is healthy. */
    public long ageSeconds(Instant now) {
        long seconds = readAt == null ? 0 : Math.max(0, Duration.between(readAt, now).toSeconds());
        return failure != null || seconds > OVERDUE_SECONDS ? seconds : 0;
    }

    /** Whether the source may have had a newer valid document than the one in force. */
    public boolean mayBeOutdated(Instant now) {
        return refusal != null || failure != null || ageSeconds(now) > 0;
    }
}
