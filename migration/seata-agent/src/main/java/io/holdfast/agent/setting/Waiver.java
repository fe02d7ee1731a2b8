package io.holdfast.agent.setting;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Exempts the listed tables, actions or state machines from one check, or turns one off. */
public enum Waiver {
    TABLES("acceptedTables"),
    UNMANAGED_TABLES("unmanagedTables"),
    UNMANAGED_FUNCTIONS("unmanagedFunctions"),
    SHARED_TABLES("sharedTables"),
    HIDDEN_TRIGGERS("acceptHiddenTriggers"),
    NON_DURABLE_COMMITS("acceptNonDurableCommits"),
    LOCAL_ROLLBACKS("acceptLocalRollbacks"),
    NO_BRANCH("actionsWithoutBranch"),
    LOCAL_TRANSACTION("actionsInLocalTransactions"),
    SHARED_METHODS("actionsWithSharedMethods"),
    PARTIAL_FENCE("actionsWithPartialFence"),
    MACHINES("acceptedMachines");

    private static final String PREFIX = "holdfast.agent.";

    private final String property;

    Waiver(String name) {
        property = PREFIX + name;
    }

    /** @throws IllegalArgumentException if a system property of the agent is misspelled */
    public static void validate() {
        List<String> known = Stream.of(values()).map(Waiver::property).collect(Collectors.toList());
        for (String name : System.getProperties().stringPropertyNames()) {
            if (name.startsWith(PREFIX) && !known.contains(name)) {
                throw new IllegalArgumentException(
                        "unknown system property " + name + "; allowed: " + String.join(", ", known));
            }
        }
    }

    public String property() {
        return property;
    }

    public boolean isSet() {
        return Boolean.getBoolean(property);
    }

    /** Ignores case. */
    public boolean lists(String name) {
        return !name.isEmpty() && Stream.of(System.getProperty(property, "").split(",", -1)).map(String::trim)
                .anyMatch(name::equalsIgnoreCase);
    }
}
