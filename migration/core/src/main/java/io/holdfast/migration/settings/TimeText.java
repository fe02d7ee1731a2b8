package io.holdfast.migration.settings;

import io.holdfast.config.Unit;
import java.time.Duration;

/** Reads the durations in {@code move.yaml} and in the options of the migration commands. */
public final class TimeText {

    /** Keeps conversions to nanoseconds from overflowing. */
    private static final Duration MAX = Duration.ofDays(36_500);

    private TimeText() {
    }

    /**
     * A number without a unit means milliseconds, and is accepted only where that is plausible: zero, or whole seconds from a minimum on.
     * That rejects 7 (days), 60 and 86400 (seconds).
     *
     * @throws IllegalArgumentException if the text is invalid, negative or ambiguous
     */
    public static Duration parse(String text, Duration minimumWithoutUnit) {
        Duration time;
        try {
            time = Duration.ofMillis(Unit.MILLIS.read(text));
        } catch (ArithmeticException | NumberFormatException e) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is not a duration; allowed: for example 60s, 10m, 24h or 2d", e);
        }
        if (time.isNegative() || time.compareTo(MAX) > 0) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is out of range; allowed: 0s to " + MAX.toDays() + "d");
        }
        String number = text.strip();
        if (number.matches(".*[\\d_]|0x.*") && !time.isZero()
                && (time.toMillisPart() != 0 || time.compareTo(minimumWithoutUnit) < 0)) {
            throw new IllegalArgumentException(
                    "\"%1$s\" has no unit; allowed: %1$sms, %1$ss, %1$sm, %1$sh or %1$sd".formatted(number));
        }
        return time;
    }
}
