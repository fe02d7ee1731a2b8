package io.holdfast.client;

/** A transaction of steps. If one fails, those before are compensated. */
public interface Saga extends Plan<Saga> {

    /**
     * Begins it and does not wait for the outcome. It is durable when this returns, and has no deadline unless one is set.
     *
     * @return the gid
     */
    String start();
}
