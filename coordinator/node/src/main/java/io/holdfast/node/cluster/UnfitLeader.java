package io.holdfast.node.cluster;

import io.holdfast.raft.MemberProgress;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands over the leadership when this leader is unfit and another node is fit. A leader is unfit if its disk hangs, or has no space for new
 * transactions. If all nodes are equally unfit it keeps the leadership, so that it does not move in circles. For one thread.
 */
public final class UnfitLeader {

    private static final Logger LOG = LoggerFactory.getLogger(UnfitLeader.class);
    /** A shortage between two snapshots, which lasts only a moment, does not count. */
    private static final int PATIENT_LOOKS = 4;
    /** Pause after an attempt. Without it, nodes with nearly full disks would pass the leadership back and forth. */
    private static final int LOOKS_BETWEEN = 20;

    /** What this class needs from the node. No method blocks for long. */
    public interface Lead {

        /** The progress of all members; empty if this node does not lead. */
        List<MemberProgress> progress();

        /** Whether writes to the disk of this node hang. */
        boolean isStalled();

        /** Whether this node has space for new transactions. */
        boolean hasRoom();

        /** Whether another node has space for new transactions. */
        boolean hasRoom(String member) throws InterruptedException;

        /** Makes that node the leader; false if it does not lead within a moment. */
        boolean handOver(String member) throws InterruptedException;

        /** Gives up the leadership without choosing a successor. */
        void stepDown() throws InterruptedException;
    }

    private final String self;
    private final Lead lead;
    private int looksWithoutRoom;
    private int waitsForRoom;
    private int waitsForStall;
    private boolean isStallKnown;

    /** @param self id of this node */
    public UnfitLeader(String self, Lead lead) {
        this.self = self;
        this.lead = lead;
    }

    /** Called about twice a second. */
    public void look() throws InterruptedException {
        boolean stalled = lead.isStalled();
        if (stalled && !isStallKnown) {
            LOG.atError().addKeyValue("node", self)
                    .log("this node's disk is stalled: the leader cannot sync its log");
        }
        isStallKnown = stalled;
        looksWithoutRoom = stalled || lead.hasRoom() ? 0 : looksWithoutRoom + 1;
        waitsForStall = Math.max(0, waitsForStall - 1);
        waitsForRoom = Math.max(0, waitsForRoom - 1);
        if (stalled && waitsForStall == 0) {
            leaveForStall();
        } else if (looksWithoutRoom >= PATIENT_LOOKS && waitsForRoom == 0) {
            leaveForRoom();
        }
    }

    /** Nodes that have all entries have working disks. Without a majority of them no new leader could be elected. */
    private void leaveForStall() throws InterruptedException {
        List<MemberProgress> members = lead.progress();
        List<MemberProgress> able = others(members).stream().filter(MemberProgress::isUpToDate).toList();
        if (able.size() <= members.size() / 2) {
            return;
        }
        waitsForStall = LOOKS_BETWEEN;
        String next = able.getFirst().id();
        if (lead.handOver(next)) {
            LOG.atWarn().addKeyValue("leader", next).log("transferred leadership, because this node's disk is stalled");
        } else {
            LOG.warn("stepping down as leader, because this node's disk is stalled");
            lead.stepDown();
        }
    }

    private void leaveForRoom() throws InterruptedException {
        List<MemberProgress> members = lead.progress();
        if (members.size() < 2) {
            return;
        }
        waitsForRoom = LOOKS_BETWEEN;
        for (MemberProgress other : others(members)) {
            if (other.isUp() && lead.hasRoom(other.id())) {
                if (lead.handOver(other.id())) {
                    LOG.atWarn().addKeyValue("leader", other.id())
                            .log("transferred leadership, because this node has no disk space for new transactions");
                }
                return;
            }
        }
    }

    private List<MemberProgress> others(List<MemberProgress> members) {
        return members.stream().filter(member -> !member.id().equals(self))
                .sorted(Comparator.comparing((MemberProgress member) -> !member.isUpToDate())
                        .thenComparingLong(MemberProgress::silentMillis))
                .toList();
    }
}
