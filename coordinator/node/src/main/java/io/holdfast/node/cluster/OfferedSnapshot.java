package io.holdfast.node.cluster;

import io.holdfast.raft.Mark;
import io.holdfast.raft.SnapshotPosition;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The store as of a snapshot, and the position of that snapshot in the log of the group.
 *
 * @param snapshot what it holds
 * @param mark     for a node without a log; null for a node that only lacks the newest entries
 * @param store    its directory; the files do not change
 */
public record OfferedSnapshot(SnapshotPosition snapshot, @Nullable Mark mark, Path store) {}
