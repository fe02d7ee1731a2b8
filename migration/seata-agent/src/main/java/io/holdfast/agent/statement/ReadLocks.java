package io.holdfast.agent.statement;

import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Keeps the rows of a locking read locked until the global decision. The client only waits for their earlier holders. */
final class ReadLocks {

    private ReadLocks() {
    }

    /** The release of a savepoint keeps its lock keys, but drops an empty undo log. */
    static Hook hook() {
        return Hook.onSeata("rm.datasource.ConnectionContext", "releaseSavepoint",
                call -> (Boolean) Members.get(call.target(), "hasUndoLog") ? () -> restoreBranch(call.target()) : null);
    }

    private static void restoreBranch(Object context) {
        if (!(Boolean) Members.get(context, "hasUndoLog")) {
            requireBranch(context);
        }
    }

    /** Call this while the database still locks the rows. */
    static void keep(Object connectionProxy, @Nullable Object lockKeys, boolean isAutoCommit) {
        Members.call(connectionProxy, "appendLockKey", lockKeys);
        requireBranch(Members.get(connectionProxy, "getContext"));
        if (isAutoCommit) {
            Members.call(connectionProxy, "commit");
        }
    }

    /** The client registers a branch only with an undo log, but accepts an empty one. */
    @SuppressWarnings("unchecked")
    private static void requireBranch(Object context) {
        ((Map<Object, List<Object>>) Objects.requireNonNull(Members.field(context, "sqlUndoItemsBuffer")))
                .computeIfAbsent(Members.field(context, "currentSavepoint"), savepoint -> new ArrayList<>());
    }
}
