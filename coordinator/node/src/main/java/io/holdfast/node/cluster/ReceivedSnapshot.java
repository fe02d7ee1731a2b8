package io.holdfast.node.cluster;

import io.holdfast.raft.Mark;
import io.holdfast.raft.SnapshotPosition;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot received from another node.
 *
 * @param mark where a node without a log begins; null if the node has a log
 */
public record ReceivedSnapshot(SnapshotPosition snapshot, @Nullable Mark mark) {}
