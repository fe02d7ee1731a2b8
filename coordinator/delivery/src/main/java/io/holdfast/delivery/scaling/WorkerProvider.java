package io.holdfast.delivery.scaling;

import java.util.OptionalInt;

/** Port: starts and stops workers, for example processes on this machine. For one thread. */
public interface WorkerProvider extends AutoCloseable {

    /**
     * Keeps so many workers running, and replaces dead ones. Does not wait for them.
     *
     * @param workers 0 or more. Surplus workers finish their calls and stop
     */
    void provide(int workers);

    /** The number of running workers while this node does not control them; otherwise empty. Called before each {@link #provide}. */
    default OptionalInt inherited() {
        return OptionalInt.empty();
    }

    /** Stops all workers. */
    @Override
    void close();
}
