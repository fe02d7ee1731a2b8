package io.holdfast.fence.internal.workflow;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * One page of the recorded steps of a workflow, for display.
 *
 * @param state that of the whole workflow
 */
public record StepPage(String state, long changedAtMillis, List<Step> steps, boolean hasMore) {

    /** With {@link #MAX_RESULT_CHARS}, keeps a page below the size limit of a frame. */
    private static final int MAX_STEPS = 500;
    private static final int MAX_RESULT_CHARS = 2_048;
    /** How much of a stored result is read. Data for the replay checks precedes its JSON. */
    static final int MAX_STORED_CHARS = 16_384;

    /** @param after the page starts with the next step number */
    public record Query(int after, int limit, boolean includesResults) {
        public Query {
            if (after < 0 || limit < 1 || limit > MAX_STEPS) {
                throw new IllegalArgumentException("after=" + after + ", limit=" + limit
                        + "; allowed: after from 0, limit from 1 to " + MAX_STEPS);
            }
        }
    }

    /** @param result empty if the step has none, or it was not requested */
    public record Step(int number, String name, String state, long changedAtMillis, String result,
            boolean isResultTruncated) {}

    /** @param rows as {@link StepTable#readPage} returns them */
    static Optional<StepPage> of(List<StepTable.Row> rows, Query query, UnaryOperator<String> decoder) {
        return rows.stream().findFirst()
                .map(workflow -> new StepPage(displayName(workflow.state()), workflow.changedAtMillis(),
                        rows.stream().skip(1).limit(query.limit()).map(row -> step(row, decoder)).toList(),
                        rows.size() - 1 > query.limit()));
    }

    private static Step step(StepTable.Row row, UnaryOperator<String> decoder) {
        // An unfinished step stores its progress in this column.
        String result = row.state() == StepState.BEGUN ? "" : row.result();
        boolean isPartial = result.length() >= MAX_STORED_CHARS;
        if (row.state() != StepState.REFUSED) {
            result = decoder.apply(result);
        }
        int end = Math.min(result.length(), MAX_RESULT_CHARS);
        if (end < result.length() && Character.isHighSurrogate(result.charAt(end - 1))) {
            end--;
        }
        return new Step(row.step(), row.name(), displayName(row.state()), row.changedAtMillis(),
                result.substring(0, end),
                isPartial || end < result.length());
    }

    private static String displayName(StepState state) {
        return switch (state) {
            case RUNNING -> "running";
            case ENDED -> "completed";
            case CANCELLING -> "compensating";
            case CANCELLED -> "compensated";
            case BEGUN -> "started";
            case DONE -> "done";
            case REFUSED -> "rejected";
            case TAKEN_BACK -> "undone";
        };
    }
}
