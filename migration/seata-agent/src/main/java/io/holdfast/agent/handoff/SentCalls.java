package io.holdfast.agent.handoff;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The calls that a thread makes while it handles one request. Confined to that thread. */
public final class SentCalls {

    private static final ThreadLocal<@Nullable SentCalls> CURRENT = new ThreadLocal<>();

    private final List<Caller> callers = new ArrayList<>();
    private final String xid;

    private SentCalls(String xid) {
        this.xid = xid;
    }

    /** Records those of this transaction, until {@link #stop}. */
    public static SentCalls record(String xid) {
        SentCalls calls = new SentCalls(xid);
        CURRENT.set(calls);
        return calls;
    }

    static void note(Caller caller) {
        SentCalls calls = CURRENT.get();
        if (calls != null && caller.origin.isOf(calls.xid) && !calls.mayHaveWritten()) {
            calls.callers.add(caller);
        }
    }

    public boolean mayHaveWritten() {
        return callers.stream()
                .anyMatch(caller -> caller.call().filter(call -> call.outcome() != CallOutcome.REJECTED).isPresent());
    }

    public void stop() {
        CURRENT.remove();
    }
}
