package io.holdfast.raft;

/**
 * The position of a store's snapshot in the log of the group: it contains the effects of the entries up to
 * {@code sequence}.
 *
 * @param sequence of the entry, as the engine counts
 * @param term     of the entry in the log of the group
 * @param index    of the entry in the log of the group, which also counts entries of the group itself; -1 with sequence
 *                 0
 * @param members  of the group at that entry; a node that begins there knows no others
 */
public record SnapshotPosition(long sequence, long term, long index, Members members) {

    public SnapshotPosition {
        if (sequence < 0 || term < 0 || index < sequence - 1 || members.index() > index) {
            throw new IllegalArgumentException(
                    "invalid snapshot position: sequence=" + sequence + " term=" + term + " index=" + index
                            + " members=" + members);
        }
    }

    /** The position of a node that has released nothing. */
    static SnapshotPosition nothing(Members founding) {
        return new SnapshotPosition(0, 0, -1, founding);
    }
}
