package io.holdfast.server.worker;

/** Port: starts and stops workers, for example processes on this machine. For one thread. */
public interface WorkerProvider extends AutoCloseable {

    /**
     * Keeps so many workers running, and replaces dead ones. Does not wait for them.
     *
     * @param workers 0 or more. Surplus workers finish their calls and stop
     */
    void provide(int workers);

    /** Stops all workers. */
    @Override
    void close();
}
