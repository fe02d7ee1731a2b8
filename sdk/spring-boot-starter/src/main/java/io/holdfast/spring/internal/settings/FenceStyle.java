package io.holdfast.spring.internal.settings;

import io.holdfast.fence.Fence;

/** How a fence relates to the database transactions of an operation. */
public enum FenceStyle {

    /** The fence opens the one transaction in which the operation runs. */
    TRANSACTION,
    /** The fence opens a transaction for each step of a workflow. */
    STEPS,
    /** The fence records the call separately, and the operation manages its own transactions. */
    SEPARATE,
    /** There is no fence: the participant detects duplicates itself. */
    NONE;

    public static FenceStyle of(Fence fence) {
        return switch (fence.kind()) {
            case "local", "dtm", "xa" -> TRANSACTION;
            case "steps" -> STEPS;
            case "none" -> NONE;
            default -> SEPARATE;
        };
    }
}
