package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.JdkHook;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.stream.Stream;
import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.matcher.ElementMatcher;
import net.bytebuddy.matcher.ElementMatchers;

/**
 * Follows fork/join tasks, which include parallel streams and the stages of a {@code CompletableFuture}. A stage belongs to the thread that
 * has created it, whichever thread triggers it.
 */
final class ForkJoinTasks {

    private static final TaskMap<Origin> ORIGINS = new TaskMap<>();

    private ForkJoinTasks() {
    }

    static Stream<JdkHook> jdkHooks() {
        ElementMatcher<MethodDescription> bodies = ElementMatchers.namedOneOf("run", "tryFire");
        return Stream.concat(
                Stream.of(JdkHook.onConstruction(ForkJoinTask.class.getName(), ForkJoinTasks::create),
                        JdkHook.around(ForkJoinTask.class.getName(), named("doExec"), ForkJoinTasks::enter)),
                Stream.of(CompletableFuture.class.getDeclaredClasses()).filter(ForkJoinTask.class::isAssignableFrom)
                        .filter(stage -> !TypeDescription.ForLoadedType.of(stage).getDeclaredMethods().filter(bodies)
                                .isEmpty())
                        .map(stage -> JdkHook.around(stage.getName(), bodies, ForkJoinTasks::enter)));
    }

    private static void create(Object task) {
        // A future creates a blocker for each thread that waits, as in every request of Seata's client.
        if (task instanceof Delayed || task instanceof ForkJoinPool.ManagedBlocker) {
            return;
        }
        Origin origin = ThreadOrigins.current().forNewTask();
        if (origin != null) {
            ORIGINS.attach(task, origin);
        }
    }

    private static Runnable enter(Object task) {
        return ThreadOrigins.current().enterForked(ORIGINS.get(task));
    }
}
