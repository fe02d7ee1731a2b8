package io.holdfast.node.cluster;

import io.holdfast.node.config.ClusterConfig;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides by the members that another node reports whether it belongs to another group than this node. This node has no log that would tell
 * it. An address in the configuration may be wrong, or belong to another machine by now, and many groups use the same node ids.
 */
final class ForeignGroup {

    private ForeignGroup() {
    }

    /**
     * @param config the configuration of this node
     * @param answer the answer of a node that has a log
     * @return why it is another group; null if it may be the same
     */
    static @Nullable String reason(ClusterConfig config, MemberClient.Member answer) {
        Optional<ClusterConfig.Member> namesake = find(answer.members(), config.node());
        if (namesake.isPresent()) {
            return isElsewhere(config.self(), namesake.get())
                    ? "its member " + config.node() + " is at " + namesake.get().log() + ", but this node is at "
                            + config.self().log()
                    : null;
        }
        // A new node may know a member that has been removed meanwhile, but no more other nodes than there are members.
        List<ClusterConfig.Member> others = config.members().stream()
                .filter(member -> !member.id().equals(config.node())).toList();
        long known = others.stream()
                .filter(other -> find(answer.members(), other.id()).filter(member -> !isElsewhere(other, member))
                        .isPresent())
                .count();
        return 2 * known > others.size()
                ? null
                : "its members are " + CurrentMembers.text(answer.members()) + ", but this node is configured with "
                        + CurrentMembers.text(others);
    }

    private static Optional<ClusterConfig.Member> find(List<ClusterConfig.Member> members, String id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst();
    }

    /** Whether the logs of two nodes are certainly at different addresses; two names may mean the same machine. */
    static boolean isElsewhere(ClusterConfig.Member one, ClusterConfig.Member other) {
        if (one.logPort() != other.logPort()) {
            return true;
        }
        if (one.logHost().equalsIgnoreCase(other.logHost())) {
            return false;
        }
        try {
            return Collections.disjoint(List.of(InetAddress.getAllByName(one.logHost())),
                    List.of(InetAddress.getAllByName(other.logHost())));
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
