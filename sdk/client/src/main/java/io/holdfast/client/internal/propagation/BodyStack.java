package io.holdfast.client.internal.propagation;

import io.holdfast.client.internal.caller.TccPlan;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/** The frames of the body that a thread runs, innermost first. Without those of its caller, which may be a task from the same source. */
record BodyStack(List<StackTraceElement> frames) {

    private static final List<String> FUTURES = List.of("java.util.concurrent.CompletableFuture",
            "java.util.concurrent.FutureTask", "java.util.concurrent.ForkJoinTask");
    private static final List<String> TERMINATIONS = List.of("java.util.concurrent.ThreadPoolExecutor",
            "java.util.concurrent.ThreadPerTaskExecutor", "java.util.concurrent.ForkJoinPool");
    private static final String LATCH = "java.util.concurrent.CountDownLatch";
    /** These wait for a response, not for a task. */
    private static final List<String> CLIENTS = List.of("io.holdfast.client.", "io.holdfast.embedded.",
            "org.springframework.http.", "jdk.internal.net.");

    /** Empty if it runs none. */
    static BodyStack of(Thread thread) {
        return of(thread, false);
    }

    /** @param includesWaiters whether the code of {@link Waiters} counts as a body */
    static BodyStack of(Thread thread, boolean includesWaiters) {
        List<StackTraceElement> stack = Arrays.asList(thread.getStackTrace());
        for (int i = 0; i < stack.size(); i++) {
            if (is(stack.get(i), TccPlan.class, "asBody") || is(stack.get(i), IncomingRequest.class, "handle")
                    || includesWaiters && is(stack.get(i), Waiters.class, "call")) {
                return new BodyStack(stack.subList(0, i));
            }
        }
        return new BodyStack(List.of());
    }

    private static boolean is(StackTraceElement frame, Class<?> type, String method) {
        return frame.getClassName().equals(type.getName()) && frame.getMethodName().equals(method);
    }

    /** The index of such a frame; -1 for none. */
    int outermost(Predicate<StackTraceElement> matches) {
        for (int i = frames.size() - 1; i >= 0; i--) {
            if (matches.test(frames.get(i))) {
                return i;
            }
        }
        return -1;
    }

    /** Whether the frame at this index waits for a future, a parallel stream, or the termination of an executor. */
    boolean waitsForTask(int caller) {
        return waits(caller, frame -> FUTURES.contains(frame.getClassName())
                || TERMINATIONS.contains(frame.getClassName()) && frame.getMethodName().matches("close|await.*"));
    }

    boolean waitsForLatch(int caller) {
        return waits(caller, frame -> frame.getClassName().equals(LATCH));
    }

    boolean waitsForThread(int caller) {
        return waitsForTask(caller) || waitsForLatch(caller) || joinsThread();
    }

    boolean joinsThread() {
        return outermost(frame -> is(frame, Thread.class, "join")) >= 0;
    }

    boolean isInStream(int caller) {
        return frames.subList(0, caller).stream()
                .anyMatch(frame -> frame.getClassName().startsWith("java.util.stream."));
    }

    private boolean waits(int caller, Predicate<StackTraceElement> isWait) {
        for (int i = caller - 1; i >= 0; i--) {
            StackTraceElement frame = frames.get(i);
            if (isWait.test(frame)) {
                return true;
            }
            if (CLIENTS.stream().anyMatch(frame.getClassName()::startsWith)) {
                return false;
            }
        }
        return false;
    }
}
