package io.holdfast.fence;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * What one run of a workflow has to verify in later transactions. For one thread.
 * <p>
 * For Holdfast's own modules: it may change with every version.
 */
public final class RunChecks {
    /** Each of them keeps an entity or a result in memory until the run ends. */
    static final int MAX_FINAL_CHECKS = 200_000;
    /** Each of them costs a query in each step. */
    private static final int MAX_STEP_CHECKS = 40;

    private final boolean takesBack;
    private final Consumer<RuntimeException> endRun;
    private final List<Runnable> finalChecks = new ArrayList<>();
    private final List<Consumer<List<String>>> stepChecks = new ArrayList<>();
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

    /** Adds a check for the transaction of each later step, which gets the names of the steps so far. A compensation runs none. */
    public void afterSteps(Consumer<List<String>> check) {
        if (!takesBack && stepChecks.size() < MAX_STEP_CHECKS) {
            stepChecks.add(check);
        }
    }

    void reached(String step) {
        steps.add(step);
    }

    /** Called when the work of a step has returned or waits. */
    public void verifyStep() {
        stepChecks.forEach(check -> check.accept(steps));
    }

    void verifyEnd() {
        finalChecks.forEach(Runnable::run);
    }
}
