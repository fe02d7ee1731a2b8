package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import net.bytebuddy.matcher.ElementMatchers;

/** The configured table of the fence. Clients since 2.0 use the default one until the first Try of their process has read the configuration. */
final class FenceTableName {

    private static final String FIELD = "logTableName";

    private FenceTableName() {
    }

    static Hook hook() {
        return Hook.onSeata("rm.fence.SpringFenceHandler",
                ElementMatchers.namedOneOf("prepareFence", "commitFence", "rollbackFence"), call -> {
                    applyConfiguration();
                    return null;
                });
    }

    /** @param handler one of {@link Seata#FENCE_HANDLERS} */
    static String of(Class<?> handler) {
        return in(handler.getSimpleName().equals("SpringFenceHandler")
                ? applyConfiguration()
                : Members.get(Seata.type("rm.tcc.store.db.TCCFenceStoreDataBaseDAO"), "getInstance"));
    }

    static String in(Object store) {
        return String.valueOf(Members.field(store, FIELD));
    }

    /** Returns the store. */
    private static Object applyConfiguration() {
        Object store = Members.get(Seata.type("integration.tx.api.fence.store.db.CommonFenceStoreDataBaseDAO"),
                "getInstance");
        Object objects = Seata.type("common.holder.ObjectHolder").getEnumConstants()[0];
        Object config = Members.call(objects, "getObject",
                Members.field(Seata.type("common.Constants"), "BEAN_NAME_SPRING_FENCE_CONFIG"));
        Object table = config == null ? null : Members.field(config, FIELD);
        if (table != null) {
            Members.call(store, "setLogTableName", table);
        }
        return store;
    }
}
