package io.holdfast.spring.internal.dubbo;

import java.util.function.Function;
import org.apache.dubbo.common.URL;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Result;

/** An invoker whose invocations go through a function. */
final class InterceptedInvoker<T> implements Invoker<T> {
    /** Dubbo calls these services for discovery, on whichever thread first uses a reference. */
    private static final String METADATA_SERVICES = "org.apache.dubbo.metadata.";

    private final Invoker<T> target;
    private final Function<Invocation, Result> interceptor;

    private InterceptedInvoker(Invoker<T> target, Function<Invocation, Result> interceptor) {
        this.target = target;
        this.interceptor = interceptor;
    }

    static <T> Invoker<T> of(Invoker<T> target, Function<Invocation, Result> interceptor) {
        Class<T> service = target.getInterface();
        return service != null && service.getName().startsWith(METADATA_SERVICES)
                ? target
                : new InterceptedInvoker<>(target, interceptor);
    }

    @Override
    public Result invoke(Invocation invocation) {
        return interceptor.apply(invocation);
    }

    @Override
    public Class<T> getInterface() {
        return target.getInterface();
    }

    @Override
    public URL getUrl() {
        return target.getUrl();
    }

    @Override
    public boolean isAvailable() {
        return target.isAvailable();
    }

    @Override
    public void destroy() {
        target.destroy();
    }

    @Override
    public String toString() {
        return target.toString();
    }
}
