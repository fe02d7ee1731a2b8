package io.holdfast.fence.internal.workflow;

import io.holdfast.fence.internal.workflow.StepTable.Row;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Shows the results of a workflow's completed steps before its action runs, or is skipped because it has ended. */
public final class RecordedResults {
    private static final ThreadLocal<@Nullable Consumer<List<String>>> OBSERVER = new ThreadLocal<>();

    private RecordedResults() {
    }

    /** Runs a delivery on this thread. An exception of the observer fails it. */
    public static <T> T observe(Consumer<List<String>> observer, Callable<T> delivery) throws Exception {
        OBSERVER.set(observer);
        try {
            return delivery.call();
        } finally {
            OBSERVER.remove();
        }
    }

    static void show(List<Row> rows) {
        Consumer<List<String>> observer = OBSERVER.get();
        if (observer != null) {
            observer.accept(rows.stream().filter(row -> row.state() == StepState.DONE).map(Row::result).toList());
        }
    }
}
