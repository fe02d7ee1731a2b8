package io.holdfast.delivery.worker;

import io.holdfast.engine.Participants.Result;
import io.holdfast.rpc.v1.WorkerResult;

/** Hears once how a call has ended, on any thread. */
public interface CallListener {

    /** The worker or service has answered. */
    void answered(WorkerResult answer);

    /** There is no answer. */
    void ended(Result result);
}
