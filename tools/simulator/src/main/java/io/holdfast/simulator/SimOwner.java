package io.holdfast.simulator;

import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants.Result;
import java.util.Set;

/** The service that decides one prepared transaction. Its state survives the crashes of its processes. */
sealed interface SimOwner permits SimSender, SimWorkflow {

    /** The branch ids of a callback: for dtm's kinds, and for a TCC. */
    Set<String> CALLBACK_IDS = Set.of("00", "commit");

    /** Starts a process that has learned that the transaction is prepared. */
    void start(Transaction prepared);

    /** Handles one callback, which may be late or a duplicate. */
    Result callback();

    /** Checks a durable state against what the owner has done. */
    void check(Transaction durable);

    /** The requested time between the begin and the first Confirm; 0 for none. */
    long delayMillis();
}
