package io.holdfast.client.internal.workflow;

import io.holdfast.client.internal.caller.CapturedValues;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Hashes of the captured values of a step that look like generated ids, and of its numbers. Stored as one line before its result, unless there are none. */
record StepIds(List<String> hashes) {

    private static final String MARK = "=";
    private static final int HASH_CHARS = 8;
    private static final int MAX_IDS = 32;
    /** UUIDs, and order numbers or snowflake ids with ten digits or more. */
    private static final Pattern ID = Pattern.compile("[\\w-]{0,32}?(\\d{10}|\\p{XDigit}{12})[\\w-]{0,32}");
    private static final long CLOCK_MILLIS = Duration.ofDays(365).toMillis();

    /** @param variables the part of the values that is not in the fields of objects, which may be rows that the workflow changes */
    static StepIds among(List<Object> values, List<Object> variables) {
        List<Object> ids = values.stream().filter(StepIds::isId).limit(MAX_IDS + 1L).toList();
        List<Object> numbers = variables.stream()
                .filter(value -> value instanceof Number && !isTime(value) && !isId(value)).toList();
        Stream<Object> hashed = ids.size() + numbers.size() <= MAX_IDS
                ? Stream.concat(ids.stream(), numbers.stream())
                : ids.size() <= MAX_IDS ? ids.stream() : Stream.empty();
        return new StepIds(hashed.map(value -> CapturedValues.hash(Stream.of(value), HASH_CHARS)).toList());
    }

    private static boolean isId(Object value) {
        return !isTime(value) && ID.matcher(CapturedValues.text(value)).matches();
    }

    /** A time may differ harmlessly. */
    private static boolean isTime(Object value) {
        return value instanceof Long millis && Math.abs(millis - System.currentTimeMillis()) < CLOCK_MILLIS;
    }

    static StepIds in(String stored) {
        return new StepIds(stored.startsWith(MARK)
                ? List.of(stored.substring(MARK.length(), stored.indexOf('\n')).split(" "))
                : List.of());
    }

    /** The text that follows the line. */
    static String after(String stored) {
        return stored.startsWith(MARK) ? stored.substring(stored.indexOf('\n') + 1) : stored;
    }

    String stored() {
        return hashes.isEmpty() ? "" : MARK + String.join(" ", hashes) + "\n";
    }

    /** Those that stand in place of recorded ones. None if their number differs, because then the code has changed. */
    List<String> replacing(StepIds recorded) {
        return hashes.size() == recorded.hashes.size()
                ? hashes.stream().filter(hash -> !recorded.hashes.contains(hash)).toList()
                : List.of();
    }
}
