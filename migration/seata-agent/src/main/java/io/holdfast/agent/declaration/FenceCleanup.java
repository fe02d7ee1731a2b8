package io.holdfast.agent.declaration;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import java.util.Arrays;
import java.util.List;

/** Keeps the fence row of a pending Try. Without it, the Cancel succeeds and releases nothing. */
final class FenceCleanup {

    private static final String CLEANUP = "getDeleteSQLByXids";

    private FenceCleanup() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.onSeata("integration.tx.api.fence.store.db.sql.CommonFenceStoreSqls", CLEANUP,
                        FenceCleanup::keepPendingRows),
                Hook.onSeata("rm.tcc.store.db.sql.TCCFenceStoreSqls", CLEANUP, FenceCleanup::keepPendingRows)
                        .optional());
    }

    /** The cleanup deletes all rows of an xid once any of them has ended. */
    private static Completion keepPendingRows(Call sql) {
        return () -> sql.returnInstead(sql.result() + " and status <> 1");
    }
}
