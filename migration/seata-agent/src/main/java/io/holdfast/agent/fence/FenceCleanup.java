package io.holdfast.agent.fence;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Repair;

/**
 * The periodic clean-up of the fence deletes all rows of an xid once one of them has ended. A sibling that still waits for phase 2 thus loses
 * the record of its Try: its Confirm fails forever, and its Cancel succeeds without releasing anything.
 */
public final class FenceCleanup {

    private static final String DELETION = "getDeleteSQLByXids";
    private static final int STATUS_TRIED = 1;

    private FenceCleanup() {
    }

    public static Repair repair() {
        return Repair.of("fence clean-up",
                Hook.on("integration.tx.api.fence.store.db.sql.CommonFenceStoreSqls", DELETION,
                        FenceCleanup::keepPendingRows),
                // The class before 2.0. Its first versions delete by status instead.
                Hook.on("rm.tcc.store.db.sql.TCCFenceStoreSqls", DELETION, FenceCleanup::keepPendingRows).optional());
    }

    private static Completion keepPendingRows(Call sql) {
        return () -> sql.returnInstead(sql.result() + " and status <> " + STATUS_TRIED);
    }
}
