package io.holdfast.client;

import java.lang.StackWalker.Option;
import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Detects tasks that a body has given to a thread that cannot carry its transaction, such as the common pool. The evidence is in the stacks:
 * the task is a lambda of a method in which a body now waits for a future or a parallel stream. That is enough to refuse reservations of the
 * task, and not enough to let it join.
 */
final class Strays {

    private static final StackWalker WALKER = StackWalker.getInstance(Option.SHOW_HIDDEN_FRAMES);
    private static final String LAMBDA_CLASS = "$$Lambda";
    private static final String LAMBDA_METHOD = "lambda$";
    private static final List<String> WAITS = List.of("java.util.concurrent.CompletableFuture",
            "java.util.concurrent.FutureTask", "java.util.concurrent.ForkJoinTask");
    /** A task may start before its caller has begun to wait. */
    private static final int SAMPLES = 10;
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final Map<Thread, OpenTransaction> BODIES = new ConcurrentHashMap<>();
    private static final Map<Attempt, Expected> FUTURES = new ConcurrentHashMap<>();

    /** A method that has returned a future for which a body waits. */
    private record Expected(Method method, OpenTransaction transaction) {}

    /**
     * Where a task was written.
     *
     * @param method null for a method reference, which does not tell
     */
    private record Source(String type, @Nullable String method) {

        boolean isIn(String otherType, String otherMethod) {
            return type.equals(otherType) && (method == null || method.equals(enclosing(otherMethod)));
        }
    }

    private Strays() {
    }

    /** This thread runs a body until {@link #exit}, which takes the returned value. */
    static @Nullable OpenTransaction enter(OpenTransaction transaction) {
        return BODIES.put(Thread.currentThread(), transaction);
    }

    static void exit(@Nullable OpenTransaction outer) {
        if (outer == null) {
            BODIES.remove(Thread.currentThread());
        } else {
            BODIES.put(Thread.currentThread(), outer);
        }
    }

    static void expect(Attempt attempt, Method method, OpenTransaction transaction) {
        FUTURES.values().removeIf(expected -> expected.transaction().activity().hasEnded());
        FUTURES.put(attempt, new Expected(method, transaction));
    }

    static void forget(Attempt attempt) {
        FUTURES.remove(attempt);
    }

    /** The transaction whose body has started the task of this thread, which has no scope; null if none is known. */
    static @Nullable OpenTransaction origin() {
        Source source = mayBeStray() ? source() : null;
        if (source == null) {
            return originOfCoroutine();
        }
        for (int sample = 0; sample < SAMPLES; sample++) {
            boolean hasCandidate = false;
            for (Map.Entry<Thread, OpenTransaction> body : BODIES.entrySet()) {
                List<StackTraceElement> stack = Arrays.asList(body.getKey().getStackTrace());
                int start = indexOf(source, stack);
                if (start >= 0 && stack.subList(0, start).stream().anyMatch(Strays::isWait)) {
                    return body.getValue();
                }
                hasCandidate |= start >= 0;
            }
            OpenTransaction expecting = expecting(source);
            if (expecting != null || !hasCandidate) {
                return expecting;
            }
            LockSupport.parkNanos(SAMPLE_NANOS);
        }
        return null;
    }

    private static boolean mayBeStray() {
        return !BODIES.isEmpty() && !BODIES.containsKey(Thread.currentThread());
    }

    /** As {@link #origin}, for a coroutine that is written in a function in which a body now waits with runBlocking. */
    static @Nullable OpenTransaction originOfCoroutine() {
        String coroutine = mayBeStray() ? Coroutines.running() : null;
        if (coroutine == null) {
            return null;
        }
        for (Map.Entry<Thread, OpenTransaction> body : BODIES.entrySet()) {
            boolean isWaiting = false;
            for (StackTraceElement frame : body.getKey().getStackTrace()) {
                if (frame.getClassName().equals(Coroutines.class.getName())) {
                    // The frames below belong to the caller of the body.
                    break;
                }
                isWaiting |= frame.getMethodName().startsWith("runBlocking");
                if (isWaiting && Coroutines.isWrittenIn(coroutine, frame)) {
                    return body.getValue();
                }
            }
        }
        return null;
    }

    private static @Nullable OpenTransaction expecting(Source source) {
        return FUTURES.values().stream()
                .filter(expected -> !expected.transaction().activity().hasEnded()
                        && source.isIn(expected.method().getDeclaringClass().getName(), expected.method().getName()))
                .map(Expected::transaction).findAny().orElse(null);
    }

    /** The outermost frame of the method; -1 for none. */
    private static int indexOf(Source source, List<StackTraceElement> stack) {
        for (int i = stack.size() - 1; i >= 0; i--) {
            if (source.isIn(stack.get(i).getClassName(), stack.get(i).getMethodName())) {
                return i;
            }
        }
        return -1;
    }

    private static boolean isWait(StackTraceElement frame) {
        return WAITS.contains(frame.getClassName());
    }

    /** Null unless an executor of the JDK has called a lambda of the application on this thread. */
    private static @Nullable Source source() {
        List<StackFrame> stack = WALKER.walk(frames -> frames.toList());
        int entry = stack.size() - 1;
        boolean isTask = false;
        for (; entry > 0 && runsTasks(stack.get(entry).getClassName()); entry--) {
            isTask |= stack.get(entry).getClassName().startsWith("java.util.concurrent.");
        }
        String lambda = stack.get(entry).getClassName();
        int end = lambda.indexOf(LAMBDA_CLASS);
        if (!isTask || end < 0 || entry == 0 || lambda.startsWith(Strays.class.getPackageName() + ".")) {
            return null;
        }
        String type = lambda.substring(0, end);
        StackFrame code = stack.get(entry - 1);
        return new Source(type, code.getClassName().equals(type) && code.getMethodName().startsWith(LAMBDA_METHOD)
                ? enclosing(code.getMethodName())
                : null);
    }

    private static boolean runsTasks(String type) {
        return type.startsWith("java.") || type.startsWith("jdk.") || type.startsWith("io.github.resilience4j.");
    }

    /** javac names a lambda in the method {@code order} {@code lambda$order$0}. */
    private static String enclosing(String method) {
        int end = method.lastIndexOf('$');
        return method.startsWith(LAMBDA_METHOD) && end > LAMBDA_METHOD.length()
                ? method.substring(LAMBDA_METHOD.length(), end)
                : method;
    }
}
