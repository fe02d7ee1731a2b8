package io.holdfast.agent.protocol;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the client to one Holdfast server or cluster. Independent ones share no locks. Seata's server ignores vetoes, so a refusal would lose
 * work that is correct without the agent. Thread-safe.
 */
final class Servers {

    /** The other end of a connection. Immutable. */
    private static final class Server {
        final String address;
        /** Null if its cluster had no leader. */
        final @Nullable String coordinator;

        Server(String address, @Nullable String coordinator) {
            this.address = address;
            this.coordinator = coordinator;
        }
    }

    private static final Pattern VERSION = Pattern.compile("[\\d.]+(?:-(\\w+))?-holdfast");
    private static final Map<Object, Server> BY_CHANNEL = new ConcurrentHashMap<>();

    /** Null unless the latest registration was with another server than Holdfast. */
    private static volatile @Nullable String refusal;
    /** As of the latest registration, which spares all other transactions the comparison. */
    private static volatile boolean hadSeveralCoordinators;

    private Servers() {
    }

    /** After an exception, the client closes the channel. */
    static synchronized @Nullable Completion onRegistration(Call call) {
        Matcher version = VERSION.matcher(String.valueOf(Members.call(call.argument(2), "getVersion")));
        if (!version.matches()) {
            String reason = "Holdfast agent: the server at " + call.argument(0)
                    + " is not Holdfast, and would ignore vetoes."
                    + " Remove the agent while you use Seata. See docs/migration/from-seata.md";
            refusal = reason;
            throw new IllegalStateException(reason);
        }
        BY_CHANNEL.keySet().removeIf(channel -> !isActive(channel));
        BY_CHANNEL.put(call.argument(1), new Server(String.valueOf(call.argument(0)), version.group(1)));
        hadSeveralCoordinators = addressesByCoordinator().size() > 1;
        refusal = null;
        AtTables.afterReconnect();
        return null;
    }

    /** A service needs no connection to bind the xid of its caller. */
    static void requireOneHoldfast() {
        String reason = refusal;
        if (reason != null && BY_CHANNEL.keySet().stream().noneMatch(Servers::isActive)) {
            throw new IllegalStateException(reason);
        }
        if (hadSeveralCoordinators && addressesByCoordinator().size() > 1) {
            throw new IllegalStateException("Holdfast agent: the servers at " + addressesByCoordinator().values()
                    + " are independent, and share no locks. List only one server, or the nodes of one cluster");
        }
    }

    private static Map<String, String> addressesByCoordinator() {
        return BY_CHANNEL.entrySet().stream().filter(each -> isActive(each.getKey())).map(Map.Entry::getValue)
                .filter(server -> server.coordinator != null).collect(Collectors.toMap(
                        server -> String.valueOf(server.coordinator), server -> server.address,
                        (first, other) -> first));
    }

    private static boolean isActive(Object channel) {
        return (Boolean) Members.get(channel, "isActive");
    }
}
