package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.declaresMethod;
import static net.bytebuddy.matcher.ElementMatchers.failSafe;
import static net.bytebuddy.matcher.ElementMatchers.isSubTypeOf;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import io.holdfast.agent.hook.ApplicationCode;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.JdkHook;
import java.util.Arrays;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.matcher.ElementMatcher;
import org.jspecify.annotations.Nullable;

/** Follows tasks from their creation. An executor with a queue of its own can run them within the task of another transaction. */
final class NestedTasks {

    private static final TaskMap<Origin> ORIGINS = new TaskMap<>();
    private static final Class<?>[] ONLY_RUNNABLE = {Runnable.class};

    private NestedTasks() {
    }

    static Stream<JdkHook> jdkHooks() {
        // Since Java 25, its tasks pass no ThreadPoolExecutor.
        Stream<JdkHook> delays = Stream.of(JdkHook.replacingFirstArgument(
                CompletableFuture.class.getName() + "$DelayedExecutor", named("execute"),
                task -> task == null ? null : new FollowedTask((Runnable) task)));
        return Stream.concat(delays, Stream.of(JdkHook.onConstruction(FutureTask.class.getName(), NestedTasks::create),
                JdkHook.around(FutureTask.class.getName(), named("run"),
                        task -> task instanceof Delayed ? null : enter(task)),
                JdkHook.onFirstArgument(Timer.class.getName(), named("schedule").and(takesArguments(2)),
                        NestedTasks::create)));
    }

    static Stream<Hook> hooks() {
        ElementMatcher<MethodDescription> execute = named("execute").and(takesArguments(Runnable.class));
        ElementMatcher<MethodDescription> run = named("run").and(takesArguments(0));
        return Stream.of(Hook.on(ofApplication(Executor.class, execute), execute, NestedTasks::wrap),
                Hook.on(namedOneOf("org.apache.tomcat.util.threads.ThreadPoolExecutor",
                        "com.google.common.util.concurrent.SequentialExecutor"), execute, NestedTasks::wrap),
                Hook.on(ofApplication(TimerTask.class, run), run, call -> enter(call.target())::run));
    }

    private static ElementMatcher<TypeDescription> ofApplication(Class<?> supertype,
            ElementMatcher<MethodDescription> method) {
        ElementMatcher<TypeDescription> subtypes = failSafe(declaresMethod(method).and(isSubTypeOf(supertype)));
        return type -> ApplicationCode.includes(type.getName()) && subtypes.matches(type);
    }

    /** {@link PoolTasks} follows those of a scheduler. */
    private static void create(@Nullable Object task) {
        Origin origin = task instanceof Delayed ? null : ThreadOrigins.current().forNewTask();
        if (task != null && origin != null) {
            ORIGINS.attach(task, origin);
        }
    }

    private static Runnable enter(Object task) {
        return ThreadOrigins.current().enterCreated(ORIGINS.get(task));
    }

    private static @Nullable Completion wrap(Call call) {
        Runnable task = (Runnable) call.arguments()[0];
        if (task != null && isOpaque(task.getClass())) {
            call.arguments()[0] = new FollowedTask(task);
        }
        return null;
    }

    /** An executor can cast any other task to its type. */
    private static boolean isOpaque(Class<?> type) {
        return (type.isSynthetic() || type.isAnonymousClass()) && type.getSuperclass() == Object.class
                && Arrays.equals(type.getInterfaces(), ONLY_RUNNABLE);
    }
}
