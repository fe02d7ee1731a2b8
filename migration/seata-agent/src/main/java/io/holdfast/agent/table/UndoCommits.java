package io.holdfast.agent.table;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import org.jspecify.annotations.Nullable;

/** Tells the {@link BranchLog} which undo logs this process has committed. Thread-safe. */
final class UndoCommits {

    /** The client resets the branch ID before its commit returns. */
    private static final ThreadLocal<@Nullable Runnable> NOTE = new ThreadLocal<>();

    private UndoCommits() {
    }

    static Completion onCommit(Call call) {
        NOTE.remove();
        return () -> {
            Runnable note = NOTE.get();
            NOTE.remove();
            if (note != null && call.failure() == null) {
                note.run();
            }
        };
    }

    static @Nullable Completion onFlush(Call call) {
        Object context = Members.get(call.argument(0), "getContext");
        Long branchId = (Long) Members.call(context, "getBranchId");
        if (branchId != null && !Seata.undoItemsOf(call.argument(0)).isEmpty()) {
            String xid = (String) Members.get(context, "getXid");
            NOTE.set(() -> BranchLog.UNDO.noteCommit(xid, branchId));
        }
        return null;
    }
}
