package io.holdfast.agent.hook;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Makes the client pass statements through. Unlike an {@code unbind}, this is no boundary at which other hooks flush or veto. */
public final class HiddenContext {

    private static final ThreadLocal<Boolean> IS_ENTERED = ThreadLocal.withInitial(() -> false);

    private HiddenContext() {
    }

    public static boolean isEntered() {
        return IS_ENTERED.get();
    }

    /** Hides the xid and the {@code @GlobalLock} of this thread, and returns the code that restores them. */
    public static Runnable enter() {
        Object context = Objects.requireNonNull(Members.field(Seata.context(), "CONTEXT_HOLDER"));
        Map<String, Object> hidden = new HashMap<>();
        for (String key : Arrays.asList("TX_XID", "TX_LOCK")) {
            Object value = Members.call(context, "remove", key);
            if (value != null) {
                hidden.put(key, value);
            }
        }
        boolean wasEntered = isEntered();
        IS_ENTERED.set(true);
        return () -> {
            IS_ENTERED.set(wasEntered);
            hidden.forEach((key, value) -> Members.call(context, "put", key, value));
        };
    }
}
