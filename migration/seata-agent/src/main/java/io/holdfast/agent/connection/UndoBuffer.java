package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Members;
import org.jspecify.annotations.Nullable;

/** The undo items that Seata's AT connection holds until its commit. It does not keep that connection alive. */
final class UndoBuffer {

    private final Object context;

    UndoBuffer(Object connectionProxy) {
        context = Members.get(connectionProxy, "getContext");
    }

    boolean hasItems() {
        return (Boolean) Members.get(context, "hasUndoLog");
    }

    /** The global transaction that the items belong to, if there are any. */
    @Nullable
    String pendingXid() {
        return hasItems() ? (String) Members.call(context, "getXid") : null;
    }

    boolean isSameAs(@Nullable UndoBuffer other) {
        return other != null && context.equals(other.context);
    }

    void clear() {
        Members.call(context, "reset");
    }
}
