package io.holdfast.node.cluster;

import io.holdfast.node.config.ClusterConfig;
import io.holdfast.raft.RaftSettings;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Changes the members of the group while this node leads. Thread-safe. */
public interface MemberChanges {

    /** Completes with the new list of members; fails with {@link io.holdfast.raft.MembersRefused}. */
    CompletableFuture<List<RaftSettings.Peer>> add(ClusterConfig.Member added);

    /** As {@link #add}; this node cannot remove itself. */
    CompletableFuture<List<RaftSettings.Peer>> remove(String id);

    /** Completes when that node leads; fails with {@link io.holdfast.raft.MembersRefused}. */
    CompletableFuture<Void> lead(String id);

    /** Hands the leadership to another node. Blocks for a few seconds at most. */
    void handOver() throws InterruptedException;
}
