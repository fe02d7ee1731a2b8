package io.holdfast.delivery.stream;

import io.holdfast.engine.Participants.Result;
import io.holdfast.rpc.v1.WorkerResult;
import java.util.function.Consumer;

/** Receives the end of a call once, on any thread. */
public interface CallListener {

    /** The worker or service has answered. */
    void answered(WorkerResult answer);

    /** There is no answer. */
    void ended(Result result);

    /** Passes either outcome on as the engine's result. */
    static CallListener reportingTo(Consumer<Result> whenDone) {
        return new CallListener() {
            @Override
            public void answered(WorkerResult answer) {
                whenDone.accept(WireCalls.result(answer));
            }

            @Override
            public void ended(Result result) {
                whenDone.accept(result);
            }
        };
    }
}
