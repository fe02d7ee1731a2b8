package io.holdfast.agent.handoff;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A request with the xid, whose receiver can write whatever its method, or a writing request of a step. The commit depends on its {@link CallOutcome}. Thread-safe. */
final class WritingCall {

    private final Origin origin;
    final String description;
    private final boolean isLookup;
    private final @Nullable BlockingCalls enclosing = BlockingCalls.current();
    private volatile Supplier<Reply> reply = () -> Reply.of(CallOutcome.UNSENT);

    /** @param method of HTTP */
    WritingCall(Origin origin, String description, Object method) {
        this.origin = origin;
        this.description = description;
        isLookup = !HttpRule.isWriting(method);
    }

    /** For a blocking client, until it has {@linkplain #report reported} the outcome. */
    void begin() {
        await(() -> Reply.of(CallOutcome.UNKNOWN));
    }

    /**
     * The outcome is polled, because the application can see a response before any listener does.
     *
     * @param current is called on any thread
     */
    void await(Supplier<Reply> current) {
        reply = current;
        origin.awaitedCalls().add(this);
    }

    /** Whether both are attempts of one call of the application, and thus have the same body. */
    boolean sharesCallWith(WritingCall other) {
        return equals(other) || enclosing != null && enclosing.equals(other.enclosing);
    }

    CallOutcome outcome() {
        return reply().outcome;
    }

    Reply reply() {
        return reply.get();
    }

    /** Vetoes the transaction unless it may commit with this outcome. */
    void report(CallOutcome last) {
        report(reply().with(last));
    }

    void report(Reply last) {
        reply = () -> last;
        last.outcome.objection().ifPresent(objection -> origin.veto(description + " " + objection));
    }

    /**
     * For the last attempt of its client.
     *
     * @param hasFailed whether the client has thrown
     */
    void vetoIfRejected(boolean hasFailed) {
        CallOutcome last = outcome();
        if (last == CallOutcome.REJECTED
                || (last == CallOutcome.NOT_FOUND || last == CallOutcome.NOT_MODIFIED) && !isLookup
                || last == CallOutcome.UNSENT && hasFailed) {
            Rejections.veto(origin, description);
        }
    }
}
