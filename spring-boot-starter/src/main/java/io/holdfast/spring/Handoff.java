package io.holdfast.spring;

import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The ways in which a method gives a lambda to another thread. */
enum Handoff {
    PARALLEL_STREAM("a parallel stream"),
    /** To an executor or a {@code CompletableFuture}. */
    TASK("a task"),
    THREAD("a thread"),
    /** With a shared dispatcher, and a builder whose result the caller awaits. */
    COROUTINE("a coroutine on another dispatcher"),
    /** With a dispatcher from a field, which may carry the transaction. */
    COROUTINE_ON_OWN_DISPATCHER("a coroutine on another dispatcher");

    private static final Pattern FUNCTION = Pattern.compile("\\(.*L(java/util/function/|java/lang/Runnable"
            + "|java/util/concurrent/Callable|kotlin/jvm/functions/|java/util/stream/Collector|[\\w/]*Callback).*\\).*");
    private static final Set<String> WAITS = Set.of("get", "join", "await", "invokeAll", "invokeAny",
            "awaitTermination");

    private final String description;

    Handoff(String description) {
        this.description = description;
    }

    String description() {
        return description;
    }

    static boolean takesFunction(String descriptor) {
        return FUNCTION.matcher(descriptor).matches();
    }

    static boolean isFunction(String type) {
        return takesFunction("(L" + type.replace('.', '/') + ";)V");
    }

    static boolean isDispatcher(String type) {
        return type.startsWith("kotlinx.coroutines.") && type.endsWith("CoroutineDispatcher");
    }

    /** Whether the caller continues, unless it calls a method that {@link #isWait} recognises. */
    boolean isAsynchronous() {
        return this == TASK || this == THREAD;
    }

    static boolean isWait(ClassCode.Member call) {
        return (call.owner().matches("java\\.util\\.concurrent\\.\\w*(Future|Task|Latch|Executor\\w*)")
                || call.owner().equals("java.lang.Thread") || call.owner().equals("kotlinx.coroutines.future.FutureKt"))
                && WAITS.contains(call.name());
    }

    /** Recognises handoffs in the calls of one method, in the order of its instructions. */
    static final class Tracker {

        private static final Set<String> SUBMITS = Set.of("submit", "submitCompletable", "execute");
        private static final Set<String> TERMINAL_OPERATIONS = Set.of("forEach", "forEachOrdered", "collect", "toList",
                "toArray", "reduce", "count", "sum", "min", "max", "average", "anyMatch", "allMatch", "noneMatch",
                "findAny", "findFirst", "sequential");

        private boolean isInParallelStream;
        private @Nullable Handoff dispatcher;
        private boolean hasOtherScope;

        /** The handoff of the lambdas that a call takes; null if they stay on this thread. */
        @Nullable
        Handoff onCall(String owner, String method) {
            if (owner.startsWith("kotlinx.coroutines.")) {
                return onCoroutineCall(method.replace("$default", ""));
            }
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
                    || owner.matches(".*(Executor|ExecutorService|ForkJoinPool)") && SUBMITS.contains(method)
                            ? TASK
                            : null;
        }

        private @Nullable Handoff onCoroutineCall(String method) {
            switch (method) {
                case "getIO", "getDefault" -> dispatcher = COROUTINE;
                case "CoroutineScope" -> hasOtherScope = true;
                case "withContext", "runBlocking", "runBlockingK", "async", "launch" -> {
                    // Nobody waits for what is launched in another scope, and a field may hold such a scope.
                    Handoff handoff = method.equals("launch") && hasOtherScope ? null : dispatcher;
                    dispatcher = null;
                    hasOtherScope = false;
                    return handoff;
                }
                default -> {
                }
            }
            return null;
        }

        void onField(String type) {
            if (isDispatcher(type)) {
                dispatcher = COROUTINE_ON_OWN_DISPATCHER;
            }
            hasOtherScope |= type.equals("kotlinx.coroutines.GlobalScope")
                    || type.equals("kotlinx.coroutines.CoroutineScope");
        }
    }
}
