package io.holdfast.client.internal.link;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Stands around each delivery to a participant of this process. A test coordinator loses and repeats them here. */
public interface Deliveries {

    /** Lets every delivery pass. */
    Deliveries UNDISTURBED = new Deliveries() {
    };

    /** @param delivery passes the fence, calls the participant and commits */
    default <T extends @Nullable Object> T deliver(BranchRequest request, Callable<T> delivery) throws Exception {
        return delivery.call();
    }

    /** @param method the method of the participant, behind its fence and before the commit */
    default @Nullable Object run(BranchRequest request, Callable<@Nullable Object> method) throws Exception {
        return method.call();
    }

    /** Whether the workflow of this delivery starts over when it has recorded the step with this number. */
    default boolean replaysAfterStep(BranchRequest workflow, int number) {
        return false;
    }

    /** Reports a call that has committed together with others, instead of {@link #deliver}. */
    default void committedInBatch(BranchRequest request, Duration took) {
    }
}
