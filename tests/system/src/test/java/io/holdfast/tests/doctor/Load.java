package io.holdfast.tests.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.tests.process.Eventually;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/** Repeats a request until it is closed. Closing reports a failure. */
final class Load implements AutoCloseable {

    private final FutureTask<Boolean> task;
    private volatile boolean isClosed;

    Load(long pauseMillis, Callable<?> request) {
        task = new FutureTask<>(() -> {
            while (!isClosed) {
                request.call();
                Eventually.pass(pauseMillis);
            }
            return true;
        });
        Thread.startVirtualThread(task);
    }

    @Override
    public void close() {
        isClosed = true;
        assertThat(task).succeedsWithin(Duration.ofMinutes(1));
    }
}
