package io.holdfast.agent.declaration;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.util.Arrays;
import java.util.List;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** Makes a Cancel find the fence row of its Try. Without it, the Cancel succeeds and releases nothing. */
final class FenceStore {

    private static final String STORE = "integration.tx.api.fence.store.db.";
    private static final String CLEANUP = "getDeleteSQLByXids";

    private FenceStore() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.onSeata("rm.fence.SpringFenceHandler",
                        ElementMatchers.namedOneOf("prepareFence", "commitFence", "rollbackFence"),
                        call -> applyTableName()),
                Hook.onSeata(STORE + "sql.CommonFenceStoreSqls", CLEANUP, FenceStore::keepPendingRows),
                Hook.onSeata("rm.tcc.store.db.sql.TCCFenceStoreSqls", CLEANUP, FenceStore::keepPendingRows).optional());
    }

    /** Clients since 2.0 use the default table until the first Try of their process has read the configuration. */
    private static @Nullable Completion applyTableName() {
        Object objects = Seata.type("common.holder.ObjectHolder").getEnumConstants()[0];
        Object config = Members.call(objects, "getObject",
                Members.field(Seata.type("common.Constants"), "BEAN_NAME_SPRING_FENCE_CONFIG"));
        Object table = config == null ? null : Members.field(config, "logTableName");
        if (table != null) {
            Members.call(Members.get(Seata.type(STORE + "CommonFenceStoreDataBaseDAO"), "getInstance"),
                    "setLogTableName", table);
        }
        return null;
    }

    /** The cleanup deletes all rows of an xid once any of them has ended. */
    private static Completion keepPendingRows(Call sql) {
        return () -> sql.returnInstead(sql.result() + " and status <> 1");
    }
}
