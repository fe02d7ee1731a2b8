package io.holdfast.core;

import io.holdfast.api.Operation;
import java.util.List;
import java.util.Objects;

/**
 * The effects of one entry. The caller carries them out in this order: keep payloads, update obligations, send replies,
 * wake watchers, drop payloads. Not thread-safe; owned by the caller once returned.
 *
 * @param replies           one per command, in the order of the commands
 * @param kept              payloads to keep until their transaction finishes
 * @param owed              calls that are owed from now on
 * @param withdrawn         calls that are no longer owed: answered, abandoned or paused
 * @param rebound           transactions in which an address has changed or the owner is active, in their state after the entry
 * @param nudged            gids whose back-off an operator wants to skip
 * @param changed           every transaction the entry changed, in its state after the entry, in order of first change
 * @param finished          transactions that finished, in the order of finishing, for the archive
 * @param evicted           gids that left the core
 * @param nextWakeAtMillis  logical time of the next timer; {@link Long#MAX_VALUE} for none
 */
public record Outcome(List<Reply> replies, List<StoredPayload> kept, List<Obligation> owed, List<Obligation> withdrawn,
        List<Transaction> rebound, List<String> nudged, List<Transaction> changed, List<Finished> finished,
        List<String> evicted,
        long nextWakeAtMillis) {

    /** The same outcome with the finished transactions as the archive stores them. */
    public Outcome with(List<Finished> archived) {
        return archived.equals(finished)
                ? this
                : new Outcome(replies, kept, owed, withdrawn, rebound, nudged, changed, archived, evicted,
                        nextWakeAtMillis);
    }

    /** The payload or the Try result of a branch. */
    public record StoredPayload(String gid, int branchIndex, PayloadKind kind, Payload payload) {}

    /** The kinds of data that are stored for a branch. */
    public enum PayloadKind {
        PAYLOAD, TRY_RESULT
    }

    /** A call that the coordinator owes to a participant: gid, branch and operation identify it. */
    public record Obligation(Transaction transaction, int branchIndex, Operation operation) {
        /** The branch index of the callback, which goes to the owner instead of a branch. */
        public static final int OWNER = -1;

        /** The callback of a prepared transaction. Like a Try, it precedes the decision. */
        public static Obligation callback(Transaction transaction) {
            return new Obligation(transaction, OWNER, Operation.TRY);
        }

        public boolean isCallback() {
            return branchIndex == OWNER;
        }

        /** The address to call. */
        public String url() {
            return isCallback() ? Objects.requireNonNull(transaction.callback()).url() : branch().url(operation);
        }

        /** The called branch; a callback has none. */
        public Branch branch() {
            return transaction.branches().get(branchIndex);
        }
    }
}
