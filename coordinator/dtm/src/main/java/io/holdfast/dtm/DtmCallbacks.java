package io.holdfast.dtm;

import io.holdfast.api.Operation;
import io.holdfast.core.Attributes;
import io.holdfast.core.Transaction;
import io.holdfast.dtm.format.DtmWorkflowInput;
import io.holdfast.engine.Participants;
import io.holdfast.runtime.call.DtmWords;
import io.holdfast.runtime.call.ForwardingParticipants;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Translates the callback of a workflow into the request that resumes it in dtm's clients. Other calls pass unchanged. Thread-safe. */
public final class DtmCallbacks extends ForwardingParticipants {

    public DtmCallbacks(Participants next) {
        super(next);
    }

    @Override
    public void call(Call call, Consumer<Result> whenDone) {
        next.call(translated(call), whenDone);
    }

    @Override
    public void callFor(Transaction transaction, Call call, Consumer<Result> whenDone) {
        next.callFor(transaction, translated(call), whenDone);
    }

    private static Call translated(Call call) {
        return call.operation() == Operation.TRY && call.wire().equals(Attributes.WORKFLOW) ? resumption(call) : call;
    }

    private static Call resumption(Call call) {
        DtmWorkflowInput input = DtmWorkflowInput.stored(new String(call.body().bytes(), StandardCharsets.UTF_8));
        return new Call(call.gid(), call.mode(), call.branchId(), call.operation(), call.url(), input.body(call.url()),
                call.headers(),
                call.timeoutMillis(), call.traceparent(), DtmWords.workflow(input.name()), call.epoch());
    }

}
