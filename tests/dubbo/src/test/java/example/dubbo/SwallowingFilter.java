package example.dubbo;

import org.apache.dubbo.rpc.AsyncRpcResult;
import org.apache.dubbo.rpc.Filter;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Result;

/** Turns exceptions into successful responses, as applications with a result envelope do. */
public final class SwallowingFilter implements Filter {
    @Override
    public Result invoke(Invoker<?> invoker, Invocation invocation) {
        Result result = invoker.invoke(invocation);
        return result.hasException() ? AsyncRpcResult.newDefaultAsyncResult("error", invocation) : result;
    }
}
