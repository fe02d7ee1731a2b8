package io.holdfast.client;

import java.time.Duration;

/**
 * The calls of a transaction. A plan runs once.
 *
 * @param <P> the plan itself
 */
public interface Plan<P> extends Calls<P> {

    /** Bounds Trys and decision, or the actions of a Saga. */
    P deadline(Duration deadline);

    /** Bounds each wait for the coordinator, and the wait for the end. */
    P waitUpTo(Duration wait);

    /** Runs the plan and waits for its outcome. */
    Outcome<Void> run();
}
