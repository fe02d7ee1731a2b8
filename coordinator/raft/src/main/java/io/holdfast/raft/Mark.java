package io.holdfast.raft;

/**
 * A leader's answer to a node that has lost its log. After the node had asked, a majority without it committed a new
 * entry, so that majority knows everything that the node has promised before. The node can begin anew as one that has
 * voted for this leader and has a snapshot that is not older (ADR 0012).
 *
 * @param term     the term in which the leader leads
 * @param index    of that entry in the log of the group
 * @param leader   id of the peer
 * @param sequence the last entry of the engine before it: a snapshot has to contain it
 * @param members  of the group at that entry
 */
public record Mark(long term, long index, String leader, long sequence, Members members) {

    public Mark {
        if (term < 0 || index < 0 || sequence < 0) {
            throw new IllegalArgumentException("term=" + term + ", index=" + index + " and sequence=" + sequence
                    + " must not be negative");
        }
    }

    /**
     * The position of a leader's snapshot for the node that asked. It is not before the mark, so that the leader
     * expects no entries of this node that it lacks.
     *
     * @throws IllegalArgumentException if the snapshot is older than the mark
     */
    public SnapshotPosition notBefore(SnapshotPosition snapshot) {
        if (snapshot.sequence() < sequence) {
            throw new IllegalArgumentException("the snapshot covers entries up to " + snapshot.sequence()
                    + ", but entries up to " + sequence + " are required");
        }
        return snapshot.sequence() == sequence ? new SnapshotPosition(sequence, term, index, members) : snapshot;
    }
}
