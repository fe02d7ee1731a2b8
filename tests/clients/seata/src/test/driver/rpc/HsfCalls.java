package driver.rpc;

import com.taobao.hsf.invocation.filter.ServerFilter;
import java.util.concurrent.Callable;

/** Runs a handler behind Seata's filter for HSF, on the thread of its caller. */
final class HsfCalls {

    private HsfCalls() {
    }

    static void call(String transport, String propagation, Callable<String> handler) throws Throwable {
        // Older clients lack this class.
        ServerFilter filter = (ServerFilter) Class
                .forName("org.apache.seata.integration.hsf.HsfTransactionProviderFilter").getConstructor()
                .newInstance();
        filter.invoke(invocation -> {
            handler.call();
            return null;
        }, null);
    }
}
