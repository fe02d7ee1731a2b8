package io.holdfast.fence.internal.workflow;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides which code changes apply to one run of a workflow. A change that applies is recorded as a step, its marker.
 * <p>
 * A step without an undo leaves no row if its process dies. A marker in its position would move it and change its key, so a marker is added
 * only where no earlier code can have been: after a step of the same run, or in a workflow that began on an instance with the change.
 */
final class Patches {

    /** The markers that the workflows of one fence have reached in this process. Row 0 of a new workflow stores them. Thread-safe. */
    static final class Known {
        private static final int MAX_MARKERS = 100;

        private final Set<String> markers = ConcurrentHashMap.newKeySet();

        String column() {
            return String.join("\n", markers);
        }

        private void add(String marker) {
            if (markers.size() < MAX_MARKERS) {
                markers.add(marker);
            }
        }
    }

    private final Known known;
    private final List<StepTable.Row> rows;
    private final Map<String, Boolean> answers = new HashMap<>(0);

    /** @param rows those that the run has found, with row 0 */
    Patches(Known known, List<StepTable.Row> rows) {
        this.known = known;
        this.rows = rows;
    }

    boolean isDecided(String marker) {
        return answers.containsKey(marker);
    }

    /**
     * The first answer for a marker holds for the rest of the run.
     *
     * @param number         the next step
     * @param mayAdd         whether the run may record new steps
     * @param followsOwnStep whether this code has just recorded the step before
     */
    boolean applies(String marker, int number, boolean mayAdd, boolean followsOwnStep) {
        known.add(marker);
        return answers.computeIfAbsent(marker, unused -> number < rows.size()
                ? rows.get(number).name().equals(marker)
                : mayAdd && (followsOwnStep || rows.isEmpty()
                        || rows.get(0).result().lines().anyMatch(marker::equals)));
    }
}
