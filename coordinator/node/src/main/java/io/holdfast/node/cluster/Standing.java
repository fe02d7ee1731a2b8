package io.holdfast.node.cluster;

import java.util.Locale;

/** The state of a node in its group. A node without a log has to find out whether it never had one or has lost it. */
public enum Standing {

    /** It has no log, and does not know yet whether it had one before. */
    NEW,
    /** It has no log and never had one: no other node had one either. It may begin the group as soon as the others may. */
    FOUNDER,
    /** It began the group since its process started, and takes part. Nodes that became founders together with it may begin as well. */
    BEGINNER,
    /** It has a log and takes part. */
    MEMBER,
    /** It has a log that begins after a snapshot, but is not a member: it waits to be added, and does not vote. */
    APPLICANT;

    /** Whether it has a log. */
    boolean hasLog() {
        return this == BEGINNER || isOfOldGroup();
    }

    /** Whether it has the log of a group that existed before this process started. */
    boolean isOfOldGroup() {
        return this == MEMBER || this == APPLICANT;
    }

    String wireName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** @throws IllegalArgumentException if there is no such standing */
    static Standing ofWire(String name) {
        for (Standing standing : values()) {
            if (standing.wireName().equals(name)) {
                return standing;
            }
        }
        throw new IllegalArgumentException("standing=" + name + " is unknown");
    }
}
