package io.holdfast.admin.overview;

import io.holdfast.admin.json.OmitEmpty;
import java.time.Instant;
import java.util.List;

/**
 * The unfinished transactions, grouped by what they wait for.
 *
 * @param complete      false if there were too many to count in time; the counts then cover the oldest
 * @param causes        those with the most transactions that need attention first
 * @param omittedCauses the number of further causes
 */
public record Overview(Instant asOf, boolean complete, int unfinished, int needAttention, int paused,
        int omittedCauses, List<Cause> causes) {

    /** Who has to act next. */
    public enum Party {
        PARTICIPANT,
        CALLER,
        /** A workflow waits for a signal or sleeps. */
        EVENT,
        /** An operator has paused the transaction. */
        OPERATOR,
        /** The transaction is held after a restore, until an operator has reviewed it. */
        RESTORE,
        /** A blocked branch or an incident waits until an operator has repaired its data. */
        REPAIR
    }

    /**
     * @param id     selects exactly these transactions in a search or a batch command
     * @param target empty if no call is pending
     * @param error  the text with which all their last errors start; empty if no call has failed
     */
    public record Cause(String id, Party waitsFor, @OmitEmpty String target, @OmitEmpty String error, int count,
            int needAttention, Oldest oldest, Instant newestAt) {}

    /** The first transaction of a cause. */
    public record Oldest(String gid, @OmitEmpty String businessKey, Instant createdAt) {}
}
