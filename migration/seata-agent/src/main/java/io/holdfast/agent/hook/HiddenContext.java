package io.holdfast.agent.hook;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Makes the client pass statements through. Unlike an {@code unbind}, this is no boundary at which other hooks flush or veto. */
public final class HiddenContext {

    private HiddenContext() {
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
        return () -> hidden.forEach((key, value) -> Members.call(context, "put", key, value));
    }
}
