package io.holdfast.delivery.participant;

import io.holdfast.engine.Participants.Result;

/** A call in progress, to a URL or to a service. */
sealed interface Attempt permits Exchange, ServiceExchange {

    /** Returns at once. */
    void start();

    /** Returns the result to report at the time limit. */
    Result.Unknown late();
}
