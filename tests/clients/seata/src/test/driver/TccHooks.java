package driver;

import java.lang.reflect.Proxy;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.integration.tx.api.fence.hook.TccHook;
import org.apache.seata.integration.tx.api.fence.hook.TccHookManager;
import org.apache.seata.rm.DefaultResourceManager;
import org.springframework.context.ApplicationContext;

final class TccHooks {

    private TccHooks() {
    }

    /** Commits a TCC action whose hook fails before the Confirm. */
    static Object withFailingHook(ApplicationContext beans, String... order) {
        TccHookManager.registerHook((TccHook) Proxy.newProxyInstance(TccHook.class.getClassLoader(),
                new Class<?>[]{TccHook.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("beforeTccCommit")) {
                        throw new IllegalStateException("the hook has failed");
                    }
                    return null;
                }));
        try {
            return Seats.run(beans, "plain", order[0]);
        } finally {
            TccHookManager.clear();
        }
    }

    /** Calls a Saga action while a hook is registered. */
    static void withSagaAction(ApplicationContext beans, String... order) {
        TccHookManager.registerHook((TccHook) Proxy.newProxyInstance(TccHook.class.getClassLoader(),
                new Class<?>[]{TccHook.class}, (proxy, method, arguments) -> null));
        try {
            beans.getBean(Booking.class).run(order[0] + " room");
        } finally {
            TccHookManager.clear();
        }
    }

    /** Returns the xid of the thread after a Cancel whose hook has bound one. */
    static Object afterBindInPhaseTwo(ApplicationContext beans, String... none) throws Exception {
        TccHookManager.registerHook((TccHook) Proxy.newProxyInstance(TccHook.class.getClassLoader(),
                new Class<?>[]{TccHook.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("afterTccRollback")) {
                        RootContext.bind((String) arguments[0]);
                    }
                    return null;
                }));
        try {
            return DefaultResourceManager.get().branchRollback(BranchType.TCC, "127.0.0.1:1:1", 1, "misnamed", null)
                    .name()
                    + " " + RootContext.getXID();
        } finally {
            TccHookManager.clear();
        }
    }
}
