package io.holdfast.client.internal.link;

import java.util.List;

/** Runs several Confirms of one participant in one database transaction. Thread-safe. Only {@link #confirm} blocks or runs application code. */
public interface ConfirmBatches {

    /** The most Confirms in one batch. */
    int size();

    /** Equal for Confirms that may share a batch. */
    Object groupOf(BranchRequest confirm);

    /** Whether Confirms should be delivered singly for now, because a recent batch was in vain. */
    boolean isPaused();

    /** Returns how many of the Confirms, from the first one on, have committed. The others have to be delivered singly. Never throws. */
    int confirm(List<BranchRequest> confirms);
}
