package io.holdfast.engine;

/**
 * A part of the engine that one thread polls. It blocks only on the log's disk, so a simulator can run all agents on
 * one thread in any order.
 */
public interface Agent {

    /** No thread sleeps longer than this, so work that is due later needs no signal. */
    long MAX_SLEEP_NANOS = 1_000_000_000L;

    /** Part of the name of its thread. */
    String name();

    /** Does the available work. Returns how much it did; 0 means that it has to wait. */
    int poll();

    /** How long there is no work without a signal, in nanoseconds; {@link Long#MAX_VALUE} for ever. */
    long idleNanos();

    /** Signalled by other threads when there may be work. */
    Wakeup wakeup();

    /** Whether a poll may wait for a write to the disk. If not, the thread of another agent may poll it. Polls never overlap. */
    default boolean writesToDisk() {
        return true;
    }
}
