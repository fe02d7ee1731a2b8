package io.holdfast.agent.setting;

import java.util.AbstractMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Exempts the listed tables, hosts, topics, actions or state machines from one check, or turns one off. */
public enum Waiver {
    TABLES("acceptedTables"),
    UNMANAGED_TABLES("unmanagedTables"),
    UNMANAGED_FUNCTIONS("unmanagedFunctions"),
    UNMANAGED_HOSTS("unmanagedHosts"),
    UNMANAGED_TOPICS("unmanagedTopics"),
    FALLBACKS("servicesWithFallback"),
    /** Dubbo interfaces whose consumers lack the agent, and do not repeat a call. */
    NO_RETRIES("servicesWithoutRetries"),
    UNLOCKED_TABLES("unlockedTables"),
    UNCOMMITTED_READS("uncommittedReads"),
    OWNED_TABLES("ownedTables"),
    SHARED_TABLES("sharedTables"),
    HIDDEN_TRIGGERS("acceptHiddenTriggers"),
    HIDDEN_FOREIGN_KEYS("acceptHiddenForeignKeys"),
    NON_DURABLE_COMMITS("acceptNonDurableCommits"),
    SEMI_SYNCHRONOUS_REPLICATION("acceptSemiSynchronousReplication"),
    LOCAL_ROLLBACKS("acceptLocalRollbacks"),
    ROUTED_ACTIONS("acceptRoutedActions"),
    BOUND_TASKS("acceptBoundTasks"),
    HANDED_OVER_XIDS("acceptHandedOverXids"),
    REACTIVE_HANDLERS("acceptReactiveHandlers"),
    UNFINISHED_RUNNERS("acceptUnfinishedRunners"),
    REPEATED_CALLS("acceptRepeatedCalls"),
    REJECTED_CALLS("acceptRejectedCalls"),
    /** The codes with which a result reports a success, in place of the usual ones. */
    SUCCESS_CODES("successCodes"),
    ASYNCHRONOUS_CALLS("acceptAsynchronousCalls"),
    LEGACY_DATES("acceptLegacyDates"),
    EARLY_LISTENERS("acceptEarlyListeners"),
    XA_LISTENERS("acceptXaListeners"),
    SHARED_XA_BRANCHES("acceptSharedXaBranches"),
    PROCEDURES("proceduresWithoutCommit"),
    NO_BRANCH("actionsWithoutBranch"),
    LOCAL_TRANSACTION("actionsInLocalTransactions"),
    SHARED_METHODS("actionsWithSharedMethods"),
    NO_FENCE("actionsWithoutFence"),
    /** States and Saga actions that may leave the Saga fence to the services that they call. */
    REMOTE_FENCE("actionsWithRemoteFence"),
    /** States and actions whose requests to this service need no Saga fence. */
    UNFENCED_REQUESTS("requestsWithoutFence"),
    EMPTY_TRY("actionsWithEmptyTry"),
    OPTIONAL_UPDATES("actionsWithOptionalUpdates"),
    /** Steps and states after whose decline the Saga may succeed. */
    OPTIONAL_STEPS("actionsWithOptionalSteps"),
    EMPTY_CONFIRM("actionsWithEmptyConfirm"),
    EMPTY_CANCEL("actionsWithEmptyCancel"),
    PARTIAL_FENCE("actionsWithPartialFence"),
    /** Fenced actions behind a routing data source that never switch its target. */
    DEFAULT_TARGET("actionsOnDefaultTarget"),
    /** Fenced actions whose database has another URL than at their Try. */
    MOVED_FENCE("actionsWithMovedFence"),
    /** Saga actions whose compensation needs no {@code TccHook}. */
    NO_ROLLBACK_HOOKS("actionsWithoutRollbackHooks"),
    MACHINES("acceptedMachines");

    private static final String ALL = "*";
    private static final String PREFIX = "holdfast.agent.";
    /** The latest text of each property, which can change at run time, with its entries. */
    private static final Map<Waiver, Map.Entry<String, List<String>>> ENTRIES = new ConcurrentHashMap<>();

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
        if (this == OWNED_TABLES && ownerOf(entry.split(":", -1)[1]).isPresent()) {
            throw new IllegalArgumentException(
                    property + " has the entry " + entry + "; allowed: an owner that has no owner itself");
        }
        if (this == OWNED_TABLES && ownersOf(entry.split(":", -1)[0]).count() > 1) {
            throw new IllegalArgumentException(property + " has the entry " + entry + "; allowed: one entry per table");
        }
        if (this == UNMANAGED_HOSTS && !entry.matches("\\*|([\\w.-]+|\\[[\\p{XDigit}:.]+])(:\\d{1,5})?")) {
            throw new IllegalArgumentException(
                    property + " has the entry " + entry + "; allowed: HOST, HOST:PORT or *");
        }
        if (entry.contains(ALL)
                && !(entry.equals(ALL) && EnumSet.of(UNLOCKED_TABLES, NO_FENCE, REMOTE_FENCE, UNFENCED_REQUESTS,
                        UNMANAGED_HOSTS, UNMANAGED_TOPICS, UNCOMMITTED_READS, SUCCESS_CODES).contains(this))) {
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

    /** Like {@link #lists}, but {@code *} does not count. */
    public boolean names(String name) {
        return entries().anyMatch(name::equalsIgnoreCase);
    }

    public boolean isEmpty() {
        return !entries().findAny().isPresent();
    }

    public boolean listsAll() {
        return lists(ALL);
    }

    /** The table whose row locks protect a table, in lower case. */
    public static Optional<String> ownerOf(String table) {
        return ownersOf(table).findFirst();
    }

    private static Stream<String> ownersOf(String table) {
        int length = table.length();
        return OWNED_TABLES.entries()
                .filter(entry -> entry.indexOf(':') == length && entry.regionMatches(true, 0, table, 0, length))
                .map(entry -> entry.substring(length + 1).toLowerCase(Locale.ROOT));
    }

    private Stream<String> entries() {
        String text = System.getProperty(property, "");
        Map.Entry<String, List<String>> known = ENTRIES.get(this);
        if (known == null || !known.getKey().equals(text)) {
            known = new AbstractMap.SimpleImmutableEntry<>(text, split(text));
            ENTRIES.put(this, known);
        }
        return known.getValue().stream();
    }

    private static List<String> split(String text) {
        return Stream.of(text.split(",", -1)).map(String::trim)
                .filter(entry -> !entry.isEmpty()).collect(Collectors.toList());
    }
}
