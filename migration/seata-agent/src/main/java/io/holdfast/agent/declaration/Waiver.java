package io.holdfast.agent.declaration;

import java.util.stream.Stream;

/** System properties that exempt actions from one check each. A value lists action names, separated by commas. */
enum Waiver {
    NO_BRANCH("actionsWithoutBranch"),
    LOCAL_TRANSACTION("actionsInLocalTransactions"),
    SHARED_METHODS("actionsWithSharedMethods"),
    PARTIAL_FENCE("actionsWithPartialFence");

    private final String property;

    Waiver(String name) {
        property = "holdfast.agent." + name;
    }

    /** Refuses the action unless it has this waiver. */
    void require(String action, String problem) {
        if (Stream.of(System.getProperty(property, "").split(",")).map(String::trim).noneMatch(action::equals)) {
            throw new RefusedActionException(action, problem + ". If this is safe, list the action in " + property);
        }
    }
}
