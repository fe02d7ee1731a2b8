package io.holdfast.raft;

/**
 * The members of a group were not changed; or, with {@link Reason#UNKNOWN_OUTCOME}, it is unknown whether they were.
 */
public final class MembersRefused extends Exception {

    private static final long serialVersionUID = 1L;

    /** The reason for the refusal. */
    public enum Reason {
        /** This node does not lead, or not yet: nothing was done. */
        NO_LEADER,
        /** Another change is under way, or was made meanwhile. */
        UNDER_WAY,
        /** A member has this id with other addresses, or one of these addresses. */
        DUPLICATE,
        /** No member has this id. */
        UNKNOWN_MEMBER,
        /** It is the only member. */
        LAST_MEMBER,
        /** The group has the maximum number of members. */
        TOO_MANY,
        /** Too few other members can be reached to continue without it. */
        NO_MAJORITY,
        /** It leads: another node has to take over first. */
        LEADS,
        /** The new node does not answer, or does not catch up. */
        NOT_REACHED,
        /** The change may have been made, or may yet be. */
        UNKNOWN_OUTCOME
    }

    private final Reason reason;

    /** @param message tells the operator the reason */
    public MembersRefused(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
