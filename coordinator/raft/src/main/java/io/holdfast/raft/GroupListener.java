package io.holdfast.raft;

import java.util.List;

/**
 * Events of a {@link RaftLog} for its owner. The main one: this node cannot catch up, because its leader has released
 * entries that it lacks. Its store then needs a newer snapshot from the leader's store. The owner closes the
 * {@link RaftLog}, installs the snapshot in the store, calls {@link RaftLog#acceptSnapshot}, and restarts engine and
 * log.
 */
public interface GroupListener {

    /**
     * Called on a thread of the log, which it must not block; at most once per run.
     *
     * @param leader     id of the peer to fetch a snapshot from
     * @param firstIndex of the group's log, the first entry that the leader still has: an older snapshot does not help
     */
    void snapshotNeeded(String leader, long firstIndex);

    /**
     * The leader of the group has changed; this node may be the new one, or there may be none. May be repeated. Called
     * on a thread of the log, which it must not block.
     *
     * @param leader id of the peer; empty for none
     */
    default void leaderChanged(String leader) {
        // Optional.
    }

    /**
     * The members of the group, according to the committed entries that this node has received: first those of its
     * snapshot, then after each change. This node may not be a member yet, or any more. Called on a thread of the log,
     * which it must not block.
     */
    default void membersChanged(List<RaftSettings.Peer> members) {
        // Optional.
    }

    /**
     * The group does not include this node, which was never a member as far as it knows: the change that would have
     * added it was abandoned. Its log is inactive. The owner may restart it, to be added later. Called on a thread of
     * the log.
     */
    default void notAdded() {
        // Optional: the log then stays inactive.
    }

    /**
     * A warning for the operator: a message of another group, or a peer whose disk has gone back in time. May be
     * repeated often. Called on a thread of the log, which it must not block.
     */
    default void warned(String what) {
        // Optional.
    }
}
