package io.holdfast.agent.setting;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Exempts the listed tables, actions or state machines from one check, or turns one off. */
public enum Waiver {
    TABLES("acceptedTables"),
    UNMANAGED_TABLES("unmanagedTables"),
    UNMANAGED_FUNCTIONS("unmanagedFunctions"),
    UNLOCKED_TABLES("unlockedTables"),
    OWNED_TABLES("ownedTables"),
    SHARED_TABLES("sharedTables"),
    HIDDEN_TRIGGERS("acceptHiddenTriggers"),
    NON_DURABLE_COMMITS("acceptNonDurableCommits"),
    LOCAL_ROLLBACKS("acceptLocalRollbacks"),
    ROUTED_ACTIONS("acceptRoutedActions"),
    NO_BRANCH("actionsWithoutBranch"),
    LOCAL_TRANSACTION("actionsInLocalTransactions"),
    SHARED_METHODS("actionsWithSharedMethods"),
    NO_FENCE("actionsWithoutFence"),
    PARTIAL_FENCE("actionsWithPartialFence"),
    MACHINES("acceptedMachines");

    private static final String ALL = "*";
    private static final String PREFIX = "holdfast.agent.";

    private final String property;

    Waiver(String name) {
        property = PREFIX + name;
    }

    /** @throws IllegalArgumentException if a system property of the agent is misspelled or malformed */
    public static void validate() {
        for (Waiver waiver : values()) {
            waiver.entries().forEach(waiver::validate);
        }
        List<String> known = Stream.of(values()).map(Waiver::property).collect(Collectors.toList());
        for (String name : System.getProperties().stringPropertyNames()) {
            if (name.startsWith(PREFIX) && !known.contains(name)) {
                throw new IllegalArgumentException(
                        "unknown system property " + name + "; allowed: " + String.join(", ", known));
            }
        }
    }

    private void validate(String entry) {
        if (this == OWNED_TABLES && !entry.matches("[^:.*\\s]+:[^:.*\\s]+")) {
            throw new IllegalArgumentException(
                    property + " has the entry " + entry + "; allowed: TABLE:OWNER, without schemas");
        }
        // Locks are tracked by table, so one locked owner would exempt the locks of all others.
        if (this == OWNED_TABLES
                && entries().anyMatch(other -> other.split(":", -1)[0].equalsIgnoreCase(entry.split(":", -1)[1]))) {
            throw new IllegalArgumentException(
                    property + " has the entry " + entry + "; allowed: an owner that has no owner itself");
        }
        if (entry.contains(ALL) && !(entry.equals(ALL) && (this == UNLOCKED_TABLES || this == NO_FENCE))) {
            throw new IllegalArgumentException(property + " has the entry " + entry + "; allowed: complete names");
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
        return entries().anyMatch(entry -> entry.equals(ALL) || entry.equalsIgnoreCase(name));
    }

    public boolean listsAll() {
        return lists(ALL);
    }

    /** The table whose row locks protect a table, in lower case. */
    public static Optional<String> ownerOf(String table) {
        return OWNED_TABLES.entries().map(entry -> entry.toLowerCase(Locale.ROOT).split(":", -1))
                .filter(pair -> pair[0].equals(table)).map(pair -> pair[1]).findFirst();
    }

    private Stream<String> entries() {
        return Stream.of(System.getProperty(property, "").split(",", -1)).map(String::trim)
                .filter(entry -> !entry.isEmpty());
    }
}
