package io.holdfast.engine.group;

import org.jspecify.annotations.Nullable;

/**
 * Sender and receiver of a message between nodes. Groups may use the same node ids, and an address may be wrong in a
 * configuration or pass to another machine, so each node checks them.
 *
 * @param sender   id of the node that sends it
 * @param group    the group of that node; null if its version does not know ids of groups
 * @param receiver id of the node that it is meant for
 */
public record Envelope(String sender, @Nullable GroupId group, String receiver) {

    /**
     * Why a node refuses the message; null if it accepts it.
     *
     * @param self id of the node that the message has reached
     * @param own  its group
     */
    public @Nullable String refusal(String self, GroupId own) {
        if (!isOf(own)) {
            return "it is from node " + sender + " of cluster " + (group == null ? GroupId.NONE : group)
                    + ", and this is node " + self + " of cluster " + own
                    + ". An address of one cluster is in the configuration of the other, or was given to another machine";
        }
        if (!receiver.equals(self)) {
            return "it is for node " + receiver + ", and this is node " + self + " of the same cluster " + own
                    + ". The address of " + receiver + " leads to this node";
        }
        if (sender.equals(self)) {
            return "it is from another process that calls itself node " + self + " of cluster " + own
                    + ". Two processes of one node are two votes: stop the one that is not at its address";
        }
        return null;
    }

    private boolean isOf(GroupId own) {
        GroupId said = group;
        if (said == null) {
            return !own.isKnown();
        }
        // The nodes of a running group that receives an id learn it one after the other.
        return said.equals(own) || said.sharesRaftId() && own.sharesRaftId() && !(said.isKnown() && own.isKnown());
    }
}
