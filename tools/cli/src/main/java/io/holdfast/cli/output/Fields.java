package io.holdfast.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.internal.Durations;
import io.holdfast.runtime.process.ShellText;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Collectors;

/** Formats the fields of a response. An absent field is empty, and external text has no control characters. */
public final class Fields {

    /** Stands for an absent or unknown value. */
    public static final String NOTHING = "-";

    private Fields() {
    }

    public static String text(JsonNode json, String field) {
        return ShellText.oneLine(json.path(field).asText(""));
    }

    /** The elements of an array. */
    public static String joined(JsonNode array, String separator) {
        return ShellText.oneLine(array.valueStream().map(JsonNode::asText).collect(Collectors.joining(separator)));
    }

    public static String millis(JsonNode json, String field) {
        return json.has(field) ? json.path(field).asLong() + " ms" : "";
    }

    /** A number of milliseconds in larger units, such as {@code 2 min 5 s}. */
    public static String duration(JsonNode json, String field) {
        return Durations.describe(json.path(field).asLong());
    }

    /** The time that has passed since a timestamp. */
    public static String age(JsonNode json, String field, Instant now) {
        return json.hasNonNull(field) ? Durations.describe(-millisUntil(json, field, now)) : "";
    }

    /** The time that remains until a timestamp, such as {@code in 12 s} or {@code now}. The field must be present. */
    public static String until(JsonNode json, String field, Instant now) {
        long millis = millisUntil(json, field, now);
        return millis < 1_000 ? "now" : "in " + Durations.describe(millis);
    }

    private static long millisUntil(JsonNode json, String field, Instant now) {
        return Duration.between(now, Instant.parse(json.path(field).asText())).toMillis();
    }

    public static String clipped(String text, int chars) {
        return text.length() <= chars ? text : text.substring(0, chars - 3) + "...";
    }

    public static String counted(long count, String one, String many) {
        return count + " " + (count == 1 ? one : many);
    }
}
