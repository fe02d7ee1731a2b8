package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.takesArgument;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import io.holdfast.agent.hook.JdkHook;
import io.holdfast.agent.hook.Seata;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.function.Function;
import java.util.stream.Stream;
import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.matcher.ElementMatcher;
import org.jspecify.annotations.Nullable;

/**
 * Follows fork/join tasks, which include parallel streams and the stages of a {@code CompletableFuture}. A stage belongs to the thread that
 * has created it, whichever thread triggers it.
 */
final class ForkJoinTasks {

    private static final TaskMap<Origin> ORIGINS = new TaskMap<>();

    private ForkJoinTasks() {
    }

    static Stream<JdkHook> jdkHooks() {
        ElementMatcher<MethodDescription> bodies = namedOneOf("run", "tryFire");
        Stream<JdkHook> stages = Stream.of(CompletableFuture.class.getDeclaredClasses())
                .filter(ForkJoinTask.class::isAssignableFrom).filter(stage -> declares(stage, bodies))
                .map(stage -> JdkHook.around(stage.getName(), bodies, ForkJoinTasks::enter));
        ElementMatcher<MethodDescription> help = named("helpAsyncBlocker");
        Stream<JdkHook> waits = Stream.of(ForkJoinPool.class).filter(pool -> declares(pool, help))
                .map(pool -> JdkHook.replacingFirstArgument(pool.getName(), help, ForkJoinTasks::poolToHelp));
        return Stream.of(stages, waits, onSchedule(Runnable.class, FollowedTask::new),
                onSchedule(Callable.class, FollowedTask::of),
                Stream.of(JdkHook.onConstruction(ForkJoinTask.class.getName(), ForkJoinTasks::follow),
                        // A task can be older than the transaction that submits it.
                        JdkHook.onFirstArgument(ForkJoinPool.class.getName(),
                                namedOneOf("invoke", "execute", "submit").and(takesArguments(ForkJoinTask.class)),
                                ForkJoinTasks::follow),
                        JdkHook.around(ForkJoinTask.class.getName(), named("fork"), task -> {
                            follow(task);
                            return null;
                        }), JdkHook.around(ForkJoinTask.class.getName(), named("doExec"), ForkJoinTasks::enter)))
                .flatMap(Function.identity());
    }

    /** Since Java 25, the pool is also a scheduler. */
    private static <T> Stream<JdkHook> onSchedule(Class<T> type, Function<T, Object> follow) {
        ElementMatcher<MethodDescription> schedule = named("schedule").and(takesArgument(0, type));
        return Stream.of(ForkJoinPool.class).filter(pool -> declares(pool, schedule))
                .map(pool -> JdkHook.replacingFirstArgument(
                        pool.getName(), schedule, task -> task == null ? null : follow.apply(type.cast(task))));
    }

    private static boolean declares(Class<?> type, ElementMatcher<MethodDescription> methods) {
        return !TypeDescription.ForLoadedType.of(type).getDeclaredMethods().filter(methods).isEmpty();
    }

    /**
     * Since Java 9, a worker runs other tasks while it waits for a future, as Seata's client does in each request. They would write in its
     * local transaction.
     */
    private static @Nullable Object poolToHelp(@Nullable Object pool) {
        return Seata.xid() != null || Seata.requiresGlobalLock() ? null : pool;
    }

    private static void follow(@Nullable Object task) {
        // A future creates a blocker for each thread that waits, as in every request of Seata's client.
        if (task == null || task instanceof Delayed || task instanceof ForkJoinPool.ManagedBlocker) {
            return;
        }
        Origin origin = ThreadOrigins.current().forNewTask();
        if (origin != null) {
            ORIGINS.merge(task, origin, JointOrigin::of);
        }
    }

    private static Runnable enter(Object task) {
        return ThreadOrigins.current().enterForked(ORIGINS.get(task));
    }
}
