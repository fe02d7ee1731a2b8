package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.JdkHook;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.stream.Stream;
import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.matcher.ElementMatcher;
import org.jspecify.annotations.Nullable;

/** Follows tasks through a {@code ThreadPoolExecutor}. */
final class PoolTasks {

    private static final String POOL = "java.util.concurrent.ThreadPoolExecutor";
    private static final ElementMatcher<MethodDescription> REJECTION = named("rejectedExecution");
    /** One object can be submitted many times. Its runs are interchangeable, so each takes the next origin. */
    private static final TaskMap<Queue<Origin>> PENDING = new TaskMap<>();

    private PoolTasks() {
    }

    static Stream<JdkHook> jdkHooks() {
        // Any other handler of a rejection may still queue the task.
        Stream<JdkHook> rejections = Stream.of("Abort", "CallerRuns", "Discard", "DiscardOldest").map(
                policy -> JdkHook.onFirstArgument(POOL + "$" + policy + "Policy", REJECTION, PoolTasks::withdraw));
        return Stream.concat(rejections, Stream.of(JdkHook.onFirstArgument(POOL, named("execute"), PoolTasks::submit),
                JdkHook.onFirstArgument("java.util.concurrent.ScheduledThreadPoolExecutor", named("delayedExecute"),
                        PoolTasks::schedule),
                JdkHook.onFirstArgument(POOL, named("remove"), PoolTasks::withdraw),
                JdkHook.around(POOL + "$CallerRunsPolicy", REJECTION, policy -> ThreadOrigins.current().runInline()),
                JdkHook.onFirstTask(PoolTasks::start),
                JdkHook.onResult(POOL, named("getTask"), PoolTasks::start)));
    }

    private static void submit(@Nullable Object task) {
        Origin origin = ThreadOrigins.current().forNewTask();
        if (task != null && origin != null) {
            Queue<Origin> origins = PENDING.attach(task, new ConcurrentLinkedQueue<>());
            origins.add(origin);
        }
    }

    /** A periodic task outlasts any transaction. */
    private static void schedule(@Nullable Object task) {
        RunnableScheduledFuture<?> scheduled = (RunnableScheduledFuture<?>) task;
        if (scheduled != null && !scheduled.isPeriodic()) {
            submit(task);
        }
    }

    private static void withdraw(@Nullable Object task) {
        Queue<Origin> origins = PENDING.get(task);
        if (origins != null) {
            origins.remove(ThreadOrigins.current().forNewTask());
        }
    }

    private static void start(@Nullable Object task) {
        Queue<Origin> origins = PENDING.get(task);
        Origin origin;
        do {
            origin = origins == null ? null : origins.poll();
        } while (origin != null && !origin.restrictsTasks());
        ThreadOrigins.current().switchTo(origin);
    }
}
