package io.holdfast.spring.internal.analysis;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The ways in which a method gives a lambda to another thread. */
public enum Handoff {
    PARALLEL_STREAM("a parallel stream"),
    /** To an executor or a {@code CompletableFuture}. */
    TASK("a task"),
    /** As {@link #TASK}, from a method that does not wait for it itself, and to threads that carry no transaction. Nothing traces it at run time. */
    UNTRACED_TASK("a task"),
    THREAD("a thread"),
    /** With a shared dispatcher, and a builder whose result the caller awaits. */
    COROUTINE("a coroutine on another dispatcher"),
    /** A {@code runBlocking} whose only context is a shared dispatcher. */
    COROUTINE_WITHOUT_CONTEXT("a coroutine on another dispatcher"),
    /** With a context of the application, which may carry the transaction. */
    COROUTINE_ON_OWN_DISPATCHER("a coroutine on another dispatcher"),
    /** It inherits nothing from the coroutine that starts it. */
    COROUTINE_IN_OTHER_SCOPE("a coroutine in another scope"),
    /** As {@link #COROUTINE_IN_OTHER_SCOPE}, with the context of its caller. */
    CARRYING_COROUTINE_IN_OTHER_SCOPE("a coroutine in another scope");

    private static final Pattern FUNCTION = Pattern.compile("\\(.*L(java/util/function/|java/lang/Runnable"
            + "|java/util/concurrent/Callable|kotlin/jvm/functions/|java/util/stream/Collector|[\\w/]*Callback).*\\).*");
    private static final Set<String> WAITS = Set.of("get", "join", "await", "invokeAll", "invokeAny",
            "awaitTermination");

    private final String description;

    Handoff(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }

    static boolean takesFunction(String descriptor) {
        return FUNCTION.matcher(descriptor).matches();
    }

    public static boolean isFunction(String type) {
        return takesFunction("(L" + type.replace('.', '/') + ";)V");
    }

    /** Whether the caller continues, unless it calls a method that {@link #waits} recognises. */
    public boolean isAsynchronous() {
        return this == TASK || this == THREAD || this == COROUTINE_IN_OTHER_SCOPE
                || this == CARRYING_COROUTINE_IN_OTHER_SCOPE;
    }

    public static boolean waits(List<ClassCode.Body> code) {
        return code.stream().flatMap(body -> body.calls().stream()).anyMatch(Handoff::isWait);
    }

    private static boolean isWait(ClassCode.Member call) {
        if (call.owner().startsWith("kotlinx.coroutines.")) {
            return call.name().matches("(await|join)(All)?|await(Single|First|Last)(OrNull)?");
        }
        if (call.owner().startsWith("reactor.core.publisher.")) {
            return call.name().matches("block(Optional|First|Last)?");
        }
        return (call.owner().matches("java\\.util\\.concurrent\\.\\w*(Future|Task|Latch|Executor\\w*|ForkJoinPool)")
                || call.owner().equals("java.lang.Thread"))
                && WAITS.contains(call.name());
    }

    /** Recognises handoffs in the calls of one method, in the order of its instructions. */
    static final class Tracker {

        private static final Set<String> SUBMITS = Set.of("submit", "submitCompletable", "execute", "invokeAll",
                "invokeAny");
        private static final Set<String> TERMINAL_OPERATIONS = Set.of("forEach", "forEachOrdered", "collect", "toList",
                "toArray", "reduce", "count", "sum", "min", "max", "average", "anyMatch", "allMatch", "noneMatch",
                "findAny", "findFirst", "sequential");

        private boolean isInParallelStream;
        private final CoroutineBuilders coroutines = new CoroutineBuilders();

        /** The handoff of the lambdas that a call takes; null if they stay on this thread. */
        @Nullable
        Handoff onCall(String owner, String method, String resultType) {
            if (owner.startsWith("kotlinx.coroutines.")) {
                return coroutines.onCall(method.replace("$default", ""));
            }
            coroutines.onValue(method, resultType);
            boolean isOfStream = owner.startsWith("java.util.stream.") && owner.endsWith("Stream");
            if (method.equals("parallelStream") || isOfStream && method.equals("parallel")) {
                isInParallelStream = true;
            } else if (isOfStream && isInParallelStream) {
                isInParallelStream = !TERMINAL_OPERATIONS.contains(method);
                return PARALLEL_STREAM;
            }
            if (owner.startsWith("java.lang.Thread") && method.startsWith("start")
                    || owner.equals("kotlin.concurrent.ThreadsKt")) {
                return THREAD;
            }
            return owner.equals("java.util.concurrent.CompletableFuture") && method.endsWith("Async")
                    || owner.matches(".*(Executor|ExecutorService|CompletionService|ForkJoinPool)")
                            && SUBMITS.contains(method)
                                    ? TASK
                                    : null;
        }

        void onField(String name, String type) {
            coroutines.onField(name, type);
        }

        void onCast(String type) {
            coroutines.onCast(type);
        }
    }
}
