package io.holdfast.client.internal.link;

import java.util.List;
import java.util.Set;

/** Runs several calls of one operation in one database transaction. Thread-safe. Only {@link #run} blocks or runs application code. */
public interface Batches {

    /** The most calls in one batch. */
    int size();

    /** Equal for calls that may share a batch. */
    Object groupOf(BranchRequest call);

    /** Whether calls should be delivered singly for now, because a recent batch was in vain. */
    boolean isPaused();

    /** Returns the calls that have committed. The others have to be delivered singly. Never throws. */
    Set<BranchRequest> run(List<BranchRequest> calls);
}
