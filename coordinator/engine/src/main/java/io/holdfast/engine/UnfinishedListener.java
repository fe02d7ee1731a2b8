package io.holdfast.engine;

import io.holdfast.core.Transaction;
import java.util.List;

/**
 * Follows the set of unfinished transactions on a leader or a follower. It is called on an engine thread, which it must not block, before
 * the replies to the log entry are sent. A transaction that begins and finishes in one entry is not reported.
 */
public interface UnfinishedListener {

    /** Replaces everything that was reported before. It is the first call, and is repeated if the node installs a snapshot. */
    void reset(List<Transaction> unfinished);

    void began(Transaction transaction);

    /** Reports a change, such as a new branch, after which the transaction is still unfinished. It may repeat a reported state. */
    default void changed(Transaction transaction) {
    }

    void finished(Transaction transaction);
}
