package io.holdfast.move;

import java.util.Locale;
import java.util.regex.Pattern;

/** Numbers for people. */
final class Text {

    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_.:/@%+=,-]+");
    private static final long SECOND = 1_000;
    private static final long MINUTE = 60 * SECOND;
    private static final long HOUR = 60 * MINUTE;
    private static final long TWO_DAYS = 48 * HOUR;

    private Text() {
    }

    /** A time in its largest unit, for example {@code 8 h}. */
    static String time(long millis) {
        if (millis < SECOND) {
            return millis + " ms";
        }
        if (millis < 2 * MINUTE) {
            return millis / SECOND + " s";
        }
        if (millis < 2 * HOUR) {
            return millis / MINUTE + " min";
        }
        return millis < TWO_DAYS ? millis / HOUR + " h" : millis / HOUR / 24 + " days";
    }

    /** A text as one word of a shell: clients choose gids, and people paste what is printed. */
    static String word(String text) {
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    static String percent(double share) {
        return String.format(Locale.ROOT, "%.2f%%", share * 100);
    }

    static String count(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    static String transactions(long count) {
        return count + (count == 1 ? " transaction" : " transactions");
    }
}
