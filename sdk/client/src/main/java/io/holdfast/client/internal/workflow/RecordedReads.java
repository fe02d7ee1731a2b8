package io.holdfast.client.internal.workflow;

import io.holdfast.client.internal.caller.CapturedValues;
import io.holdfast.client.internal.caller.Lookups;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.fence.internal.workflow.RecordedSteps;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Check P17 across the runs of a workflow: hashes of what a run had read between steps when it reached a step. They detect the changes that
 * the transaction of that step cannot see, such as those of its Sagas and messages.
 *
 * @param text for each value, a hash of its description and a hash of its content
 */
public record RecordedReads(String text) {

    public static final RecordedReads NONE = new RecordedReads("");
    /** On a Saga, because its step may wait or crash before it is recorded. */
    public static final String LABEL = "holdfast.reads";

    private static final int DESCRIPTION_CHARS = 6;
    private static final int CONTENT_CHARS = 6;
    private static final int CHARS = DESCRIPTION_CHARS + CONTENT_CHARS;
    private static final int MAX_VALUES = 200;
    /** A label has at most 256 characters. */
    private static final int MAX_VALUES_IN_LABEL = 20;
    private static final int OWNER_CHARS = 8;

    static RecordedReads of(Map<String, String> values) {
        return new RecordedReads(values.entrySet().stream().limit(MAX_VALUES)
                .map(value -> hash(value.getKey(), DESCRIPTION_CHARS) + hash(value.getValue(), CONTENT_CHARS))
                .collect(Collectors.joining()));
    }

    private static String hash(String text, int chars) {
        return CapturedValues.hash(Stream.of(text), chars);
    }

    boolean isEmpty() {
        return text.isEmpty();
    }

    /**
     * The label for a Saga that a step is about to start; null for none.
     *
     * @throws IllegalStateException if an earlier run has started it after it had read other values
     */
    public static @Nullable String labelFor(BranchScope step, Link link, String gid) {
        RecordedSteps steps = RecordedSteps.current();
        Map<String, String> values = steps == null ? Map.of() : steps.checks().values(true);
        if (values.isEmpty()) {
            return null;
        }
        // Another workflow may name the same Saga.
        String owner = hash(step.gid() + "\n" + step.branch(), OWNER_CHARS);
        String earlier = Lookups.label(link, gid, LABEL);
        if (earlier != null && earlier.startsWith(owner)) {
            new RecordedReads(earlier.substring(OWNER_CHARS)).requireSame(values, "Saga " + gid + " was started");
        }
        String own = of(values).text();
        return owner + own.substring(0, Math.min(own.length(), MAX_VALUES_IN_LABEL * CHARS));
    }

    /** Values that only one of the runs has are not compared, because the code may have changed. */
    void requireSame(Map<String, String> values, String event) {
        List<String> recorded = IntStream.range(0, text.length() / CHARS)
                .mapToObj(i -> text.substring(i * CHARS, (i + 1) * CHARS)).toList();
        values.forEach((description, content) -> {
            String key = hash(description, DESCRIPTION_CHARS);
            if (recorded.stream().anyMatch(value -> value.startsWith(key))
                    && !recorded.contains(key + hash(content, CONTENT_CHARS))) {
                throw new IllegalStateException("[holdfast P17] " + description + " has changed since " + event
                        + ". The workflow reads it between steps, and uses it there or in a later step, so this replay"
                        + " could take another path. Read it in a step that returns it. If nothing depends on it, set"
                        + " holdfast.checks=P17");
            }
        });
    }
}
