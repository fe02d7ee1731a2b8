package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.Hook;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The calls of asynchronous clients that must have succeeded before their transaction commits or leaves this process. Thread-safe. */
final class AwaitedCalls {

    /** Guarded by this. */
    private final List<Entry> entries = new ArrayList<>();
    /** Guarded by this. */
    private boolean isClosed;

    private static final class Entry {
        final Thread sender = Thread.currentThread();
        final WritingCall call;
        final Supplier<CallOutcome> outcome;

        Entry(WritingCall call, Supplier<CallOutcome> outcome) {
            this.call = call;
            this.outcome = outcome;
        }
    }

    static Stream<Hook> hooks() {
        return Stream.of(
                // The caller can commit as soon as the result of a controller is flushed.
                Hook.on(named("org.springframework.web.method.support.InvocableHandlerMethod"), named("doInvoke"),
                        call -> () -> current().filter(Origin::hasOneHolder)
                                .ifPresent(origin -> origin.awaitedCalls().settle())),
                // Before Spring 6.2, a request that has timed out can still succeed.
                Hook.on(named("org.springframework.http.client.JdkClientHttpRequest"), named("executeInternal"),
                        call -> () -> current().filter(origin -> call.failure() != null)
                                .ifPresent(origin -> origin.awaitedCalls()
                                        .settle(entry -> entry.sender.equals(Thread.currentThread())))));
    }

    private static Optional<Origin> current() {
        return Optional.ofNullable(ThreadOrigins.current().transaction());
    }

    /** Also releases the responses of earlier calls. */
    synchronized void add(WritingCall call, Supplier<CallOutcome> outcome) {
        entries.removeIf(entry -> !entry.outcome.get().objection().isPresent());
        if (!isClosed) {
            entries.add(new Entry(call, outcome));
        }
    }

    /** An outcome can refer to its request, whose entry in a {@link TaskMap} refers back to this object and would never be collected. */
    synchronized void close() {
        isClosed = true;
        entries.clear();
    }

    /** Vetoes the transaction unless each call has a known outcome. */
    void settle() {
        settle(entry -> true);
    }

    private void settle(Predicate<Entry> selection) {
        List<Entry> due = new ArrayList<>();
        synchronized (this) {
            entries.removeIf(entry -> selection.test(entry) && due.add(entry));
        }
        due.forEach(entry -> entry.call.report(entry.outcome.get()));
    }
}
