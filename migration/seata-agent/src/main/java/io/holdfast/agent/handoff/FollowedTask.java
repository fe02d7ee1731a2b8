package io.holdfast.agent.handoff;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Runs a task with the origin of the thread that has created this wrapper. */
final class FollowedTask implements Runnable {

    private final Runnable task;
    private final @Nullable Origin origin = ThreadOrigins.current().forNewTask();

    FollowedTask(Runnable task) {
        this.task = task;
    }

    static Callable<?> of(Callable<?> task) {
        Origin origin = ThreadOrigins.current().forNewTask();
        return () -> {
            Runnable leave = ThreadOrigins.current().enterNested(origin);
            try {
                return task.call();
            } finally {
                leave.run();
            }
        };
    }

    @Override
    public void run() {
        Runnable leave = ThreadOrigins.current().enterNested(origin);
        try {
            task.run();
        } finally {
            leave.run();
        }
    }
}
