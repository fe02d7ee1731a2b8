package io.holdfast.processor;

import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Times as text, such as {@code 500ms} or {@code 3s}. */
final class Time {

    private static final Pattern FORM = Pattern.compile("([0-9]{1,9})(ms|s|m|h|d)");

    private Time() {
    }

    static boolean hasUnit(String text) {
        return FORM.matcher(text).matches();
    }

    /** Whether a text with a unit is at least a millisecond and at most this. */
    static boolean isWithin(String text, long maxMillis) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            return false;
        }
        long number = Long.parseLong(parts.group(1));
        long millis = switch (parts.group(2)) {
            case "s" -> TimeUnit.SECONDS.toMillis(number);
            case "m" -> TimeUnit.MINUTES.toMillis(number);
            case "h" -> TimeUnit.HOURS.toMillis(number);
            case "d" -> TimeUnit.DAYS.toMillis(number);
            default -> number;
        };
        return millis >= 1 && millis <= maxMillis;
    }
}
