package io.holdfast.embedded;

import io.holdfast.engine.Engine;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.runner.EngineThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs an engine on threads of its own, by the clock of the machine. */
final class ThreadRunner implements Runner {

    private static final Logger LOG = LoggerFactory.getLogger(ThreadRunner.class);

    private final Engine engine;
    private final EngineThreads threads;
    private boolean isClosed;

    /** @param engine recovered */
    ThreadRunner(Engine engine) {
        this.engine = engine;
        this.threads = new EngineThreads(engine,
                bug -> LOG.atError().setCause(bug)
                        .log("the embedded coordinator has stopped: restart the application"));
    }

    @Override
    public Engine engine() {
        return engine;
    }

    @Override
    public <T extends @Nullable Object> T await(CompletableFuture<T> answer, Duration atMost)
            throws InterruptedException, ExecutionException, TimeoutException {
        return answer.get(atMost.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void pause(Duration duration) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(duration.toNanos());
    }

    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            try {
                threads.close();
            } catch (StorageException e) {
                LOG.atError().setCause(e).log("the embedded coordinator could not write its final snapshot");
            }
        }
    }
}
