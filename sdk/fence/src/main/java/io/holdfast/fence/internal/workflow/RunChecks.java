package io.holdfast.fence.internal.workflow;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What one run of a workflow has to verify in later transactions. For one thread.
 */
public final class RunChecks {
    /** Each of them keeps an entity or a result in memory until the run ends. */
    public static final int MAX_FINAL_CHECKS = 200_000;
    /** Each of them costs a query in each step. */
    private static final int MAX_READS = 40;

    /** Data that the workflow has read between steps. Both methods get the names of the steps so far. */
    public interface Read {
        /** Called in the transaction of a step; throws if that sees other values. */
        void verify(List<String> steps);

        /** What the workflow may still use of it, as text that is the same in every process, by description. */
        Map<String, String> values(List<String> steps);

        /** Whether {@link #verify} can read it again. */
        boolean isVerifiable();
    }

    private final boolean takesBack;
    private final Consumer<RuntimeException> endRun;
    private final List<Runnable> finalChecks = new ArrayList<>();
    private final List<Consumer<Object>> mergeChecks = new ArrayList<>();
    private final List<Read> reads = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();

    RunChecks(boolean takesBack, Consumer<RuntimeException> endRun) {
        this.takesBack = takesBack;
        this.endRun = endRun;
    }

    /** Adds a check for the transaction that ends the workflow. */
    public void atEnd(Runnable check) {
        if (finalChecks.size() == MAX_FINAL_CHECKS) {
            endRun.accept(new IllegalStateException(
                    "a run of a workflow has loaded too many entities between its steps; allowed: "
                            + MAX_FINAL_CHECKS + ", together with the steps that return objects. Load them in a step"));
            return;
        }
        finalChecks.add(check);
    }

    /** Adds a check for each detached entity that a later step saves. */
    public void beforeMerge(Consumer<Object> check) {
        if (mergeChecks.size() < MAX_READS) {
            mergeChecks.add(check);
        }
    }

    public void verifyMerge(Object entity) {
        mergeChecks.forEach(check -> check.accept(entity));
    }

    /** Watches a read during the later steps. */
    public void watch(Supplier<Read> read) {
        if (reads.size() < MAX_READS) {
            reads.add(read.get());
        }
    }

    /**
     * The values of the reads so far, by description, for comparison with another run. A compensation has none.
     *
     * @param withVerifiable whether to include those that {@link #verifyStep} checks
     */
    public Map<String, String> values(boolean withVerifiable) {
        Map<String, String> values = new LinkedHashMap<>();
        Map<String, Integer> occurrences = new HashMap<>();
        for (Read read : reads) {
            if (!takesBack && (withVerifiable || !read.isVerifiable())) {
                read.values(steps).forEach((description, value) -> {
                    int occurrence = occurrences.merge(description, 1, Integer::sum);
                    values.put(occurrence == 1 ? description : description + " (read " + occurrence + ")", value);
                });
            }
        }
        return values;
    }

    void reached(String step) {
        steps.add(step);
    }

    /** Called when the work of a step has returned or waits. */
    public void verifyStep() {
        reads.forEach(read -> read.verify(steps));
    }

    void verifyEnd() {
        finalChecks.forEach(Runnable::run);
    }
}
