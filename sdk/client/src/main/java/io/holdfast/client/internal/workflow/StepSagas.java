package io.holdfast.client.internal.workflow;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a step knows of Sagas, which the coordinator may forget before the workflow ends. Stored as one line for each gid, before the JSON of
 * the result.
 *
 * @param open      started by the step, and undecided when it ended
 * @param messages  sent by the step
 * @param confirmed seen confirmed by the step
 * @param reads     of the workflow before the step, which those Sagas and messages may change; one more line
 */
public record StepSagas(List<String> open, List<String> messages, List<String> confirmed, RecordedReads reads) {

    public static final StepSagas NONE = new StepSagas(List.of(), List.of(), List.of(), RecordedReads.NONE);

    private static final String OPEN = "?";
    private static final String MESSAGE = "&";
    private static final String CONFIRMED = "!";
    private static final String READS = "%";

    static StepSagas in(String stored) {
        return new StepSagas(marked(stored, OPEN), marked(stored, MESSAGE), marked(stored, CONFIRMED),
                new RecordedReads(String.join("", marked(stored, READS))));
    }

    private static List<String> marked(String stored, String mark) {
        return stored.substring(0, length(stored)).lines().filter(line -> line.startsWith(mark))
                .map(line -> line.substring(1)).toList();
    }

    static String json(String stored) {
        return stored.substring(length(stored));
    }

    private static int length(String stored) {
        int end = 0;
        while (stored.startsWith(OPEN, end) || stored.startsWith(MESSAGE, end) || stored.startsWith(CONFIRMED, end)
                || stored.startsWith(READS, end)) {
            end = stored.indexOf('\n', end) + 1;
        }
        return end;
    }

    /** Those that are not known to be confirmed. */
    StepSagas without(Set<String> known) {
        return new StepSagas(open.stream().filter(gid -> !known.contains(gid)).toList(),
                messages.stream().filter(gid -> !known.contains(gid)).toList(), List.of(), reads);
    }

    String stored(String json) {
        return Stream
                .of(open.stream().map(OPEN::concat), messages.stream().map(MESSAGE::concat),
                        confirmed.stream().map(CONFIRMED::concat),
                        Stream.of(reads).filter(any -> !any.isEmpty()).map(any -> READS + any.text()))
                .flatMap(lines -> lines)
                .map(line -> line + "\n").collect(Collectors.joining()) + json;
    }
}
