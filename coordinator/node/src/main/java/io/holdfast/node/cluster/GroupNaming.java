package io.holdfast.node.cluster;

import io.holdfast.engine.group.GroupId;
import io.holdfast.node.config.ClusterConfig;
import io.holdfast.raft.RaftLog;
import io.holdfast.runtime.Leadership;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives an id to a group that was founded before groups had ids. The leader does it as soon as every member responds.
 * For one thread, which it blocks.
 */
public final class GroupNaming {

    private static final Logger LOG = LoggerFactory.getLogger(GroupNaming.class);
    private static final long ASK_AGAIN_MILLIS = 2_000;

    private final CurrentMembers members;
    private final Leadership leadership;
    private final ClusterJoin.Peers peers;

    public GroupNaming(CurrentMembers members, Leadership leadership, ClusterJoin.Peers peers) {
        this.members = members;
        this.leadership = leadership;
        this.peers = peers;
    }

    /** Returns when the group of this log has an id, or the log is no longer needed. */
    public void await(RaftLog log, BooleanSupplier isNeeded) throws InterruptedException {
        while (isNeeded.getAsBoolean() && !log.group().isKnown()) {
            switch (leadership.place()) {
                case Leadership.Place.Here here -> {
                    if (allRespond()) {
                        log.giveGroup(GroupId.forRunningGroup());
                    }
                }
                case Leadership.Place.There there -> learn(log, there);
                case Leadership.Place.Nowhere nowhere -> {
                    // Without a leader the group cannot agree on anything.
                }
            }
            Thread.sleep(ASK_AGAIN_MILLIS);
        }
        if (log.group().isKnown()) {
            LOG.atInfo().addKeyValue("group", log.group()).log("assigned an ID to the cluster");
        }
    }

    private boolean allRespond() throws InterruptedException {
        for (ClusterConfig.Member member : members.others()) {
            try {
                if (!isOwn(peers.ask(member.api()), member.id())) {
                    return false;
                }
            } catch (IOException e) {
                return false;
            }
        }
        return true;
    }

    /** A node that received a snapshot of the leader may have missed the entry. */
    private void learn(RaftLog log, Leadership.Place.There leader) throws InterruptedException {
        try {
            MemberClient.Member answer = peers.ask(leader.api());
            GroupId group = answer.group();
            if (group.isKnown() && isOwn(answer, leader.node())) {
                log.groupGiven(group);
            }
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("leader", leader.node()).addKeyValue("cause", e.toString()).log("no response");
        }
    }

    /** An address may lead to a node of another group. */
    private boolean isOwn(MemberClient.Member answer, String id) {
        List<ClusterConfig.Member> own = members.all();
        return answer.node().equals(id) && Set.copyOf(answer.members()).equals(new HashSet<>(own));
    }
}
