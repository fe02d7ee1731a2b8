package io.holdfast.node.cluster;

import io.holdfast.engine.group.GroupId;
import io.holdfast.node.config.ClusterConfig;
import io.holdfast.runtime.Leadership;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a server that is a node of a group.
 *
 * @param config     the id of this node, and the configured members
 * @param members    the current members
 * @param leadership knows the leader
 * @param term       of the log of this node; 0 if it has none
 * @param standing   the state of this node in its group
 * @param snapshots  the snapshots of this node for nodes that cannot catch up
 * @param changes    adds and removes members
 * @param foundation the backup with which this node can found a group, or has founded it; null for none
 * @param view       the state of the group
 * @param group      the group of this node, or the one that it would found
 */
public record ClusterPart(ClusterConfig config, CurrentMembers members, Leadership leadership, LongSupplier term,
        Supplier<Standing> standing, SnapshotSource snapshots, MemberChanges changes,
        Supplier<@Nullable Foundation> foundation, GroupView view, Supplier<GroupId> group) {

    /** The id of the leader; null if this node knows none. */
    public @Nullable String leader() {
        return switch (leadership.place()) {
            case Leadership.Place.Here here -> config.node();
            case Leadership.Place.There there -> there.node();
            case Leadership.Place.Nowhere nowhere -> null;
        };
    }
}
