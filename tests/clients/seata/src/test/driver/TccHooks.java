package driver;

import java.lang.reflect.Proxy;
import org.apache.seata.integration.tx.api.fence.hook.TccHook;
import org.apache.seata.integration.tx.api.fence.hook.TccHookManager;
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
}
