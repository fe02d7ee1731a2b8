package io.holdfast.embedded;

import io.holdfast.engine.Engine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Drives an engine in real or virtual time. Public only for the test library. Implementations are thread-safe. */
public interface Runner extends AutoCloseable {

    /** Returns the current engine, which changes after a simulated restart. */
    Engine engine();

    /**
     * Blocks until the future completes.
     *
     * @throws TimeoutException if it does not complete in time, as measured by the engine's clock
     */
    <T extends @Nullable Object> T await(CompletableFuture<T> answer, Duration atMost)
            throws InterruptedException, ExecutionException, TimeoutException;

    /** Blocks until the engine's clock has advanced by this duration. */
    void pause(Duration duration) throws InterruptedException;

    /** Stops the engine. */
    @Override
    void close();
}
