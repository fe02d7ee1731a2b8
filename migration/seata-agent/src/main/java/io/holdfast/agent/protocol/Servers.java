package io.holdfast.agent.protocol;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Keeps the client from Seata's server. That ignores vetoes, so a refusal would lose work that is correct without the agent. Thread-safe. */
final class Servers {
    private static final String VERSION_SUFFIX = "-holdfast";
    private static final Set<Object> HOLDFAST_CHANNELS = ConcurrentHashMap.newKeySet();

    /** Null unless the latest registration was with another server. */
    private static volatile @Nullable String refusal;

    private Servers() {
    }

    /** After an exception, the client closes the channel. */
    static @Nullable Completion onRegistration(Call call) {
        if (!String.valueOf(Members.call(call.argument(2), "getVersion")).endsWith(VERSION_SUFFIX)) {
            String reason = "Holdfast agent: the server at " + call.argument(0)
                    + " is not Holdfast, and would ignore vetoes."
                    + " Remove the agent while you use Seata. See docs/migration/from-seata.md";
            refusal = reason;
            throw new IllegalStateException(reason);
        }
        HOLDFAST_CHANNELS.removeIf(channel -> !isActive(channel));
        HOLDFAST_CHANNELS.add(call.argument(1));
        refusal = null;
        AtTables.afterReconnect();
        return null;
    }

    /** A service needs no connection to bind the xid of its caller. */
    static void requireHoldfast() {
        String reason = refusal;
        if (reason != null && HOLDFAST_CHANNELS.stream().noneMatch(Servers::isActive)) {
            throw new IllegalStateException(reason);
        }
    }

    private static boolean isActive(Object channel) {
        return (Boolean) Members.get(channel, "isActive");
    }
}
