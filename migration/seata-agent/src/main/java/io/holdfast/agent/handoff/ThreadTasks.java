package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.nameStartsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.takesArgument;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import io.holdfast.agent.hook.ApplicationCode;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.JdkHook;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Follows tasks that get a thread of their own. */
final class ThreadTasks {

    private static final String SPRING = "org.springframework.core.task.";
    private static final Pattern DEFAULT_NAME = Pattern.compile("(Thread-\\d+)?");
    /** Methods that start a thread for their caller, as in {@code threads.forEach(Thread::start)}. */
    private static final Pattern INTERMEDIARY = Pattern.compile("io\\.holdfast\\.agent\\.|kotlin\\.concurrent\\.Threads"
            + "|java\\.lang\\.((Virtual)?Thread|System\\$)|(java\\.lang|jdk\\.internal|sun)\\.reflect\\."
            + "|java\\.util\\.(stream\\.|Optional|concurrent\\.StructuredTaskScope)|jdk\\.internal\\.misc\\.ThreadFlock|.*\\.forEach(Remaining)?$");

    private ThreadTasks() {
    }

    static Stream<JdkHook> jdkHooks() {
        return Stream.of(JdkHook.around("java.lang.Thread", named("start"), ThreadTasks::start),
                JdkHook.around("java.lang.VirtualThread", named("start").and(takesArguments(1)), ThreadTasks::start),
                JdkHook.onFirstArgument("java.util.concurrent.ThreadPerTaskExecutor",
                        named("start").and(takesArguments(Thread.class)), ThreadOrigins::passTo));
    }

    static Stream<Hook> hooks() {
        return Stream.of(Hook.on(named(SPRING + "SimpleAsyncTaskExecutor"), named("doExecute"), ThreadTasks::wrap),
                Hook.on(named(SPRING + "VirtualThreadTaskExecutor"), named("execute"), ThreadTasks::wrap),
                // With Spring Boot's virtual threads, it replaces the pools of boundedElastic().
                Hook.on(nameStartsWith("reactor.core.scheduler.BoundedElasticThreadPerTaskScheduler"),
                        named("schedule").and(takesArgument(0, Runnable.class)), ThreadTasks::wrap));
    }

    /** Libraries name their background threads, so a named thread is a task only if the application starts it. */
    private static @Nullable Runnable start(Object thread) {
        if (ThreadOrigins.current().forNewTask() != null
                && (DEFAULT_NAME.matcher(((Thread) thread).getName()).matches() || isStartedByApplication())) {
            ThreadOrigins.passTo(thread);
        }
        return null;
    }

    private static boolean isStartedByApplication() {
        for (StackTraceElement frame : new Throwable().getStackTrace()) {
            if (!INTERMEDIARY.matcher(frame.getClassName() + "." + frame.getMethodName()).lookingAt()) {
                return ApplicationCode.includes(frame.getClassName());
            }
        }
        return false;
    }

    /** These executors have no queue in which the identity of a task could matter. */
    private static @Nullable Completion wrap(Call call) {
        Origin origin = ThreadOrigins.current().forNewTask();
        if (origin != null) {
            Runnable task = (Runnable) call.argument(0);
            call.arguments()[0] = (Runnable) () -> {
                ThreadOrigins.current().switchTo(origin);
                task.run();
            };
        }
        return null;
    }
}
