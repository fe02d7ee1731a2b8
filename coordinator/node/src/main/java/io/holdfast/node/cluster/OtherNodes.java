package io.holdfast.node.cluster;

import io.holdfast.engine.group.GroupId;
import io.holdfast.node.config.ClusterConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the other nodes report, and what a node without a log may do because of it.
 *
 * @param config  the members of the group
 * @param own     the backup with which this node can found the group; null for none
 * @param answers by node id, of the nodes that have answered
 */
record OtherNodes(ClusterConfig config, @Nullable Foundation own, Map<String, MemberClient.Member> answers) {

    OtherNodes {
        answers = Map.copyOf(answers);
    }

    boolean noneHasLog() {
        return answers.values().stream().noneMatch(member -> member.standing().hasLog());
    }

    /** Whether this node cannot have made a promise that it has forgotten. */
    boolean allowToBeFounder() {
        return allAnswer() && noneHasLog() && haveSameMembers() && haveSameFoundation();
    }

    /**
     * Whether a founder can begin.
     * <p>
     * A node with an older log shows that the group is not new, for example when disks are mounted late. The exception is a group that was
     * founded with the backup that this node still has unused: if the older log had only been unavailable when this node became a founder,
     * this node would have used its backup.
     */
    boolean allowToBegin() {
        boolean areFounders = allAnswer()
                && answers.values().stream().allMatch(member -> member.standing() == Standing.FOUNDER);
        return haveSameFoundation() && (areFounders || !noneHasLog() && (own != null || noneIsMember()));
    }

    /**
     * The id with which this group begins, as far as this node knows. If a node has begun, it is that node's id; otherwise the first member
     * chooses it.
     *
     * @param drawn the random id of this node
     */
    GroupId foundedAs(GroupId drawn) {
        Optional<MemberClient.Member> begun = answers.values().stream()
                .filter(member -> member.standing().hasLog()).findFirst();
        if (begun.isPresent()) {
            return begun.get().group();
        }
        String first = config.members().stream().map(ClusterConfig.Member::id).min(Comparator.naturalOrder())
                .orElseThrow();
        MemberClient.Member answer = answers.get(first);
        return first.equals(config.node()) ? drawn : answer == null ? GroupId.NONE : answer.group();
    }

    /** Whether the others would begin, or have begun, with this id. */
    boolean agreeOn(GroupId group) {
        return answers.values().stream().allMatch(member -> member.group().equals(group));
    }

    /** Whether a snapshot of the leader may replace the store of this node: the store must contain nothing that the group lacks. */
    boolean allowToTakeSnapshot() {
        return own == null || answers.values().stream()
                .anyMatch(member -> member.standing().hasLog() && own.equals(member.foundation()));
    }

    private boolean allAnswer() {
        return answers.size() == config.members().size() - 1;
    }

    private boolean noneIsMember() {
        return answers.values().stream().noneMatch(member -> member.standing().isOfOldGroup());
    }

    /** Nodes with different configured members would not begin the same group. */
    boolean haveSameMembers() {
        Set<ClusterConfig.Member> members = Set.copyOf(config.members());
        return answers.values().stream().allMatch(answer -> Set.copyOf(answer.members()).equals(members));
    }

    /** The configured members of each node, for the operator. */
    String memberships() {
        List<String> all = new ArrayList<>();
        all.add(config.node() + " (this node) with " + CurrentMembers.text(config.members()));
        answers.values().stream().sorted(Comparator.comparing(MemberClient.Member::node))
                .forEach(answer -> all.add(answer.node() + " with " + CurrentMembers.text(answer.members())));
        return String.join(", ", all);
    }

    boolean haveSameFoundation() {
        return answers.values().stream().allMatch(member -> Objects.equals(member.foundation(), own));
    }

    /** The nodes that have not answered. */
    List<String> silent() {
        return config.members().stream().map(ClusterConfig.Member::id)
                .filter(id -> !id.equals(config.node()) && !answers.containsKey(id)).toList();
    }

    /** The data with which each node begins, for the operator. */
    String foundations() {
        List<String> all = new ArrayList<>();
        for (ClusterConfig.Member member : config.members()) {
            MemberClient.Member answer = answers.get(member.id());
            if (member.id().equals(config.node())) {
                all.add(member.id() + " (this node) has " + named(own));
            } else if (answer == null) {
                all.add(member.id() + " does not respond");
            } else {
                all.add(member.id() + (answer.standing().hasLog() ? " was bootstrapped with " : " has ")
                        + named(answer.foundation()));
            }
        }
        return String.join(", ", all);
    }

    private static String named(@Nullable Foundation foundation) {
        return foundation == null ? "nothing" : foundation.toString();
    }
}
