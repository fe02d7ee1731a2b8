package io.holdfast.embedded;

import io.holdfast.engine.Engine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Polls an engine, and waits for it. Thread-safe. */
public interface Runner extends AutoCloseable {

    /** The engine that runs now. */
    Engine engine();

    /**
     * Waits for an answer.
     *
     * @throws TimeoutException if there is none after this time of the engine
     */
    <T extends @Nullable Object> T await(CompletableFuture<T> answer, Duration atMost)
            throws InterruptedException, ExecutionException, TimeoutException;

    /** Lets time of the engine pass. */
    void pause(Duration duration) throws InterruptedException;

    /** Stops the engine. */
    @Override
    void close();
}
