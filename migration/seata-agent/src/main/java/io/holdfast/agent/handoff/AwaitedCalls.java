package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.Hook;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The calls that must have ended before their transaction commits or leaves this process. Thread-safe. */
final class AwaitedCalls {

    /** Guarded by this. */
    private final List<WritingCall> calls = new ArrayList<>();
    /** Guarded by this. */
    private boolean isClosed;

    /** The caller can commit as soon as the result of a controller is flushed. */
    static Stream<Hook> hooks() {
        return Stream
                .of(Hook.on(named("org.springframework.web.method.support.InvocableHandlerMethod"), named("doInvoke"),
                        call -> () -> Optional.ofNullable(ThreadOrigins.current().transaction())
                                .filter(Origin::hasOneHolder)
                                .ifPresent(origin -> origin.awaitedCalls().settle())));
    }

    /** Also releases the responses of earlier calls. */
    synchronized void add(WritingCall call) {
        calls.removeIf(earlier -> earlier.outcome() == CallOutcome.ACCEPTED);
        if (!isClosed) {
            calls.add(call);
        }
    }

    /** An outcome can refer to its request, whose entry in a {@link TaskMap} refers back to this object and would never be collected. */
    synchronized void close() {
        isClosed = true;
        calls.clear();
    }

    /** Reports the current outcome of each call as its last. */
    void settle() {
        List<WritingCall> due;
        synchronized (this) {
            due = new ArrayList<>(calls);
            calls.clear();
        }
        due.forEach(call -> call.report(call.outcome()));
    }
}
