package io.holdfast.node.cluster;

import io.holdfast.node.config.ClusterConfig;
import io.holdfast.raft.RaftSettings;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members of the group, as this node knows them: those in its log as soon as it has one. A node without a log asks the configured ones
 * first. Thread-safe.
 */
public final class CurrentMembers {

    private static final Logger LOG = LoggerFactory.getLogger(CurrentMembers.class);

    private final ClusterConfig config;
    private volatile List<ClusterConfig.Member> members;
    private volatile boolean areFromLog;
    private volatile List<ClusterConfig.Member> warnedOf = List.of();

    public CurrentMembers(ClusterConfig config) {
        this.config = config;
        this.members = config.members();
    }

    /** All of them. */
    public List<ClusterConfig.Member> all() {
        return members;
    }

    /** All but this node. */
    public List<ClusterConfig.Member> others() {
        return members.stream().filter(member -> !member.id().equals(config.node())).toList();
    }

    /** The member with this id; empty if there is none, or it was removed. */
    public Optional<ClusterConfig.Member> find(String id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst();
    }

    /** Whether the log of this node lists the members, and this node is not among them. */
    public boolean lacksSelf() {
        return areFromLog && find(config.node()).isEmpty();
    }

    /** Takes the members from the log of this node. */
    public void told(List<RaftSettings.Peer> peers) {
        List<ClusterConfig.Member> now = peers.stream().map(CurrentMembers::member).toList();
        members = now;
        areFromLog = true;
        if (!new HashSet<>(now).equals(new HashSet<>(config.members())) && !now.equals(warnedOf)) {
            warnedOf = now;
            LOG.atWarn().addKeyValue("members", text(now)).addKeyValue("configured", text(config.members()))
                    .log("cluster.members differs from the membership in the log, which takes precedence: update"
                            + " the configuration");
        }
    }

    private static ClusterConfig.Member member(RaftSettings.Peer peer) {
        return new ClusterConfig.Member(peer.id(), peer.host(), peer.port(), URI.create(peer.api()));
    }

    /** Converts a configured member to one of the log. */
    public static RaftSettings.Peer peer(ClusterConfig.Member member) {
        return new RaftSettings.Peer(member.id(), member.logHost(), member.logPort(), member.api().toString());
    }

    /** As in a configuration, with semicolons between them. */
    static String text(List<ClusterConfig.Member> members) {
        return String.join("; ", members.stream().map(ClusterConfig.Member::text).sorted().toList());
    }
}
