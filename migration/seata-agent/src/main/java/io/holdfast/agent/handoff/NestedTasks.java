package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.declaresMethod;
import static net.bytebuddy.matcher.ElementMatchers.failSafe;
import static net.bytebuddy.matcher.ElementMatchers.isSubTypeOf;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import io.holdfast.agent.hook.ApplicationCode;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.JdkHook;
import java.util.Arrays;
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
        return Stream.of(JdkHook.onConstruction(FutureTask.class.getName(), NestedTasks::create),
                JdkHook.around(FutureTask.class.getName(), named("run"),
                        task -> task instanceof Delayed
                                ? null
                                : ThreadOrigins.current().enterCreated(ORIGINS.get(task))));
    }

    static Stream<Hook> hooks() {
        ElementMatcher<MethodDescription> execute = named("execute").and(takesArguments(Runnable.class));
        ElementMatcher<TypeDescription> executors = failSafe(declaresMethod(execute).and(isSubTypeOf(Executor.class)));
        return Stream.of(Hook.on(type -> ApplicationCode.includes(type.getName()) && executors.matches(type), execute,
                NestedTasks::wrap));
    }

    /** {@link PoolTasks} follows those of a scheduler. */
    private static void create(Object task) {
        Origin origin = task instanceof Delayed ? null : ThreadOrigins.current().forNewTask();
        if (origin != null) {
            ORIGINS.attach(task, origin);
        }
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
