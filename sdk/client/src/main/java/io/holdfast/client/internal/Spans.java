package io.holdfast.client.internal;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Times as they are written in marks and settings: {@code 500ms}, {@code 3s}, {@code 2m}, {@code 1h}, {@code 1d}. */
final class Spans {

    private static final Pattern SPAN = Pattern.compile("(\\d{1,9})(ms|s|m|h|d)");
    private static final Map<String, Duration> UNITS = Map.of("ms", Duration.ofMillis(1), "s", Duration.ofSeconds(1),
            "m", Duration.ofMinutes(1), "h", Duration.ofHours(1), "d", Duration.ofDays(1));

    private Spans() {
    }

    /**
     * @param name begins the message, for example {@code deadline}
     * @throws IllegalArgumentException if the text is no time above zero
     */
    static Duration parse(String name, String text) {
        Matcher parts = SPAN.matcher(text.strip());
        Duration unit = parts.matches() ? UNITS.get(parts.group(2)) : null;
        Duration span = unit == null ? Duration.ZERO : unit.multipliedBy(Long.parseLong(parts.group(1)));
        if (!span.isZero()) {
            return span;
        }
        String problem = text.strip().matches("\\d+") ? "has no unit" : "is not allowed";
        throw new IllegalArgumentException(name + " \"" + text + "\" " + problem + ". Write 500ms, 3s, 2m, 1h or 1d");
    }
}
