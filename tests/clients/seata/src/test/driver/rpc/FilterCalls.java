package driver.rpc;

import com.alipay.sofa.rpc.core.request.SofaRequest;
import com.alipay.sofa.rpc.core.response.SofaResponse;
import com.alipay.sofa.rpc.filter.FilterInvoker;
import com.baidu.brpc.interceptor.Interceptor;
import com.baidu.brpc.protocol.RpcRequest;
import com.baidu.brpc.protocol.RpcResponse;
import com.weibo.api.motan.rpc.Caller;
import com.weibo.api.motan.rpc.DefaultRequest;
import java.lang.reflect.Proxy;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.apache.seata.integration.motan.MotanTransactionFilter;
import org.apache.seata.integration.sofa.rpc.TransactionContextConsumerFilter;

/** Calls Seata's filter for the consumers of a framework, and returns the result of the work that replaces its transport. */
final class FilterCalls {

    private FilterCalls() {
    }

    static String sofa(Callable<String> work) throws Exception {
        FutureTask<String> transport = new FutureTask<>(work);
        new TransactionContextConsumerFilter().invoke(new FilterInvoker(null, null, null) {
            @Override
            public SofaResponse invoke(SofaRequest request) {
                transport.run();
                return new SofaResponse();
            }
        }, new SofaRequest());
        return transport.get();
    }

    static String motan(Callable<String> work) throws Exception {
        FutureTask<String> transport = new FutureTask<>(work);
        DefaultRequest request = new DefaultRequest();
        request.setAttachment("version", "1");
        new MotanTransactionFilter().filter((Caller<?>) Proxy.newProxyInstance(Caller.class.getClassLoader(),
                new Class<?>[]{Caller.class}, (proxy, method, arguments) -> {
                    transport.run();
                    return null;
                }), request);
        return transport.get();
    }

    static String brpc(Callable<String> work) throws Exception {
        FutureTask<String> transport = new FutureTask<>(work);
        // Older clients lack this class.
        Interceptor filter = (Interceptor) Class
                .forName("org.apache.seata.integration.brpc.TransactionPropagationClientInterceptor").getConstructor()
                .newInstance();
        filter.aroundProcess(new RpcRequest(), new RpcResponse(), (request, response) -> transport.run());
        return transport.get();
    }
}
