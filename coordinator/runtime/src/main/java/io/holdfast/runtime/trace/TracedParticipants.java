package io.holdfast.runtime.trace;

import io.holdfast.api.Operation;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants;
import io.holdfast.runtime.call.DtmWords;
import io.holdfast.runtime.call.ForwardingParticipants;
import io.holdfast.runtime.call.TraceContext;
import java.util.function.Consumer;

/** Records a span for each call of the engine, whether the server, a worker or a connected service executes it. Thread-safe. */
final class TracedParticipants extends ForwardingParticipants {

    private final Spans spans;

    TracedParticipants(Participants next, Spans spans) {
        super(next);
        this.spans = spans;
    }

    @Override
    public void call(Call call, Consumer<Result> whenDone) {
        next.call(call, whenDone);
    }

    @Override
    public void callFor(Transaction transaction, Call call, Consumer<Result> whenDone) {
        if (spans.isUnsampled(TraceContext.NONE, transaction)) {
            next.callFor(transaction, call, whenDone);
            return;
        }
        CallSpan span = new CallSpan(spans, call, phase(call), transaction, TraceContext.NONE);
        next.callFor(transaction, span.tracedCall(), result -> {
            try {
                span.end(result);
            } finally {
                whenDone.accept(result);
            }
        });
    }

    /** The engine uses TRY only to ask the owner of a prepared transaction. */
    static String phase(Call call) {
        return call.operation() == Operation.TRY || call.isCommitCheck()
                ? "callback"
                : DtmWords.operation(call.wire(), call.operation());
    }
}
