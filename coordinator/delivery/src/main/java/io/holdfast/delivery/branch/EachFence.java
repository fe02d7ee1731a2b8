package io.holdfast.delivery.branch;

import io.holdfast.api.Operation;
import io.holdfast.delivery.stream.CallListener;
import io.holdfast.engine.Participants.Result;
import io.holdfast.rpc.v1.WorkerResult;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Delivers phase 2 of a branch without a recorded fence to one database after the other. Its Try or action never ran, ran without a fence,
 * or ran under an older release. A Cancel or compensation has to succeed in each database, and does nothing where nothing ran. A Confirm has
 * to succeed in one, because a fence rejects it where the Try did not run.
 */
final class EachFence implements CallListener {

    private final List<String> fences;
    private final Operation operation;
    private final BiConsumer<String, CallListener> deliver;
    private final CallListener listener;

    /** @param deliver sends the call to an instance with the given fence */
    EachFence(List<String> fences, Operation operation, BiConsumer<String, CallListener> deliver,
            CallListener listener) {
        this.fences = fences;
        this.operation = operation;
        this.deliver = deliver;
        this.listener = listener;
    }

    void start() {
        deliver.accept(fences.getFirst(), this);
    }

    @Override
    public void answered(WorkerResult answer) {
        boolean goesOn = operation == Operation.CONFIRM ? !answer.hasSuccess() : answer.hasSuccess();
        if (!goesOn || !next()) {
            listener.answered(answer);
        }
    }

    @Override
    public void ended(Result result) {
        // Without a response the Confirm may have run. A participant without a fence, which comes last, would accept it as well.
        listener.ended(result);
    }

    private boolean next() {
        if (fences.size() == 1) {
            return false;
        }
        new EachFence(fences.subList(1, fences.size()), operation, deliver, listener).start();
        return true;
    }
}
