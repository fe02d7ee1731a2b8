package io.holdfast.node.cluster;

import io.holdfast.raft.MemberProgress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a leader that has disk space refuse new transactions while most nodes have none. Those nodes would write until their disks are full
 * and their processes end, and then accepted transactions could not finish. For one thread.
 */
public final class RoomOfMajority {

    private static final Logger LOG = LoggerFactory.getLogger(RoomOfMajority.class);
    private static final int LOOKS_BETWEEN = 4;
    /** A node that has just started reports no space for a moment. */
    private static final int PATIENT_ANSWERS = 2;

    /** What this class needs from the node. No method blocks. */
    public interface Group {

        /** The progress of all members; empty if this node does not lead. */
        List<MemberProgress> progress();

        /** Whether another node has space for new transactions; fails if it does not answer. */
        CompletableFuture<Boolean> askForRoom(String member);

        /** Whether the space of the other nodes allows new transactions. */
        void allowNew(boolean allowed);
    }

    private final String self;
    private final Group group;
    private final Map<String, CompletableFuture<Boolean>> asked = new HashMap<>();
    /** By node: how many answers in a row reported no space. */
    private final Map<String, Integer> refusals = new HashMap<>();
    private int looks;
    private boolean refuses;

    /** @param self id of this node */
    public RoomOfMajority(String self, Group group) {
        this.self = self;
        this.group = group;
    }

    /** Called about twice a second. */
    public void look() {
        looks++;
        if (looks % LOOKS_BETWEEN != 0) {
            return;
        }
        List<MemberProgress> members = group.progress();
        List<MemberProgress> up = members.stream().filter(MemberProgress::isUp).toList();
        List<String> full = up.stream().map(MemberProgress::id).filter(id -> !id.equals(self) && isFull(id)).toList();
        asked.keySet().retainAll(up.stream().map(MemberProgress::id).toList());
        refusals.keySet().retainAll(asked.keySet());
        boolean refusesNow = !full.isEmpty() && up.size() - full.size() <= members.size() / 2;
        if (refusesNow && !refuses) {
            LOG.atWarn().addKeyValue("full", full)
                    .log("this node rejects new transactions: too many other nodes are low on disk space");
        } else if (refuses && !refusesNow) {
            LOG.info("enough other nodes have disk space for new transactions again, or this node is no"
                    + " longer the leader");
        }
        refuses = refusesNow;
        group.allowNew(!refusesNow);
    }

    /** Decides by the earlier answers and asks again. A node that does not answer does not count as full. */
    private boolean isFull(String member) {
        CompletableFuture<Boolean> before = asked.get(member);
        if (before == null || before.isDone()) {
            boolean hasRoom = before == null || before.isCompletedExceptionally() || before.join();
            refusals.put(member, hasRoom ? 0 : refusals.getOrDefault(member, 0) + 1);
            asked.put(member, group.askForRoom(member));
        }
        return refusals.getOrDefault(member, 0) >= PATIENT_ANSWERS;
    }
}
