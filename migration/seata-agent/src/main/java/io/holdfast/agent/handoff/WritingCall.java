package io.holdfast.agent.handoff;

import java.util.Optional;
import java.util.function.Supplier;

/** A request that can write for a transaction, which commits only if the outcome is {@linkplain CallOutcome#KNOWN known}. Immutable. */
final class WritingCall {

    private final Origin origin;
    private final String description;

    private WritingCall(Origin origin, String description) {
        this.origin = origin;
        this.description = description;
    }

    static Optional<WritingCall> overHttp(Origin origin, Object method, Object url) {
        return of(origin, method, url, HttpRule.describe(method, url));
    }

    /** Empty if the request only reads or is independent. */
    static Optional<WritingCall> of(Origin origin, Object method, Object url, String description) {
        return origin.submitter != Submitter.SUSPENDED_REQUEST && HttpRule.mayWrite(method, url)
                ? Optional.of(new WritingCall(origin, description))
                : Optional.empty();
    }

    void report(CallOutcome outcome) {
        outcome.objection().ifPresent(objection -> origin.veto(description + " " + objection));
    }

    /**
     * For an asynchronous client. The outcome is polled, because the application can see the response before any listener does.
     *
     * @param outcome is called on any thread
     */
    void await(Supplier<CallOutcome> outcome) {
        origin.awaitedCalls().add(this, outcome);
    }
}
