package io.holdfast.client.internal.link;

import io.holdfast.api.Decision;
import io.holdfast.api.State;
import org.jspecify.annotations.Nullable;

/**
 * What the coordinator says about a transaction.
 *
 * @param reason  why it was cancelled, compensated or settled; empty if it was not
 * @param decision null while undecided, and if an operator has settled it before
 * @param changed in the answer to a request: false if the work had been done before
 * @param isPrepared whether it is undecided and only its owner can decide it
 */
public record TransactionStatus(String gid, State state, String reason, @Nullable Decision decision,
        boolean changed, boolean isPrepared) {

    /** Of a transaction that is not prepared. */
    public TransactionStatus(String gid, State state, String reason, @Nullable Decision decision, boolean changed) {
        this(gid, state, reason, decision, changed, false);
    }
}
