package io.holdfast.simulator;

import java.util.Arrays;
import java.util.List;

/** How often each {@link ResourceCase} has occurred in a run. */
final class ResourceCounts {

    private final int[] counts = new int[ResourceCase.values().length];

    void add(ResourceCase occurred) {
        counts[occurred.ordinal()]++;
    }

    void addIf(boolean hasOccurred, ResourceCase occurred) {
        if (hasOccurred) {
            add(occurred);
        }
    }

    /** In the order of {@link ResourceCase}. */
    List<Integer> toList() {
        return Arrays.stream(counts).boxed().toList();
    }
}
