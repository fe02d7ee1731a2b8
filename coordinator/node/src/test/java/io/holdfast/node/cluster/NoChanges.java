package io.holdfast.node.cluster;

import io.holdfast.node.config.ClusterConfig;
import io.holdfast.raft.RaftSettings;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** For tests in which nobody changes the members. */
final class NoChanges implements MemberChanges {

    @Override
    public CompletableFuture<List<RaftSettings.Peer>> add(ClusterConfig.Member added) {
        throw new IllegalStateException("none in this test");
    }

    @Override
    public CompletableFuture<List<RaftSettings.Peer>> remove(String id) {
        throw new IllegalStateException("none in this test");
    }

    @Override
    public CompletableFuture<Void> lead(String id) {
        throw new IllegalStateException("none in this test");
    }

    @Override
    public void handOver() {
    }
}
