package io.holdfast.agent.handoff;

import org.jspecify.annotations.Nullable;

/**
 * The origin of a task that one transaction has created and another has submitted. Either can wait for its work, and a called service does
 * not know which of them has already committed. Thread-safe.
 */
final class JointOrigin extends Origin {

    private final Origin creator;
    private final Origin submitting;

    private JointOrigin(Origin creator, Origin submitting) {
        super(creator.xid, creator.submitter);
        this.creator = creator;
        this.submitting = submitting;
    }

    /** Omits an origin that no longer restricts its tasks. */
    static @Nullable Origin of(@Nullable Origin creator, @Nullable Origin submitting) {
        if (creator == null || submitting == null) {
            return creator == null ? submitting : creator;
        }
        if (!ThreadOrigins.restricts(creator)) {
            return submitting;
        }
        return creator.isOf(submitting.xid) || !ThreadOrigins.restricts(submitting)
                ? creator
                : new JointOrigin(first(creator), last(submitting));
    }

    /** A task can be submitted any number of times. Only its creator and its last submitter count. */
    private static Origin first(Origin origin) {
        if (!(origin instanceof JointOrigin)) {
            return origin;
        }
        JointOrigin joint = (JointOrigin) origin;
        return joint.creator.restrictsTasks() ? joint.creator : joint.submitting;
    }

    private static Origin last(Origin origin) {
        return origin instanceof JointOrigin ? ((JointOrigin) origin).submitting : origin;
    }

    @Override
    boolean isOf(String other) {
        return creator.isOf(other) || submitting.isOf(other);
    }

    @Override
    AwaitedCalls awaitedCalls() {
        return submitting.awaitedCalls();
    }

    @Override
    boolean restrictsTasks() {
        return creator.restrictsTasks() || submitting.restrictsTasks();
    }

    @Override
    boolean veto(String reason) {
        boolean isCreatorVetoed = creator.veto(reason);
        return submitting.veto(reason) || isCreatorVetoed;
    }
}
