package io.holdfast.engine;

import io.holdfast.core.Transaction;
import java.util.List;

/** Collects the latest changes to transactions until its reader polls. A slow reader loses changes and delays nothing. Thread-safe. */
public interface ChangeFeed {

    /** Removes all collected changes, and returns the current state of the {@code limit} most recently changed transactions. */
    Batch poll(int limit);

    /** False after {@link #close}, and once this node has stopped or lost the leadership. */
    boolean isOpen();

    void close();

    /**
     * @param transactions most recent change first
     * @param skipped      whether other transactions may have changed too
     */
    record Batch(List<Transaction> transactions, boolean skipped) {}
}
