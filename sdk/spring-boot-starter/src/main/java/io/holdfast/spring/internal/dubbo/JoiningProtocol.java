package io.holdfast.spring.internal.dubbo;

import java.util.List;
import org.apache.dubbo.common.URL;
import org.apache.dubbo.common.extension.Activate;
import org.apache.dubbo.common.utils.UrlUtils;
import org.apache.dubbo.rpc.Exporter;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Protocol;
import org.apache.dubbo.rpc.ProtocolServer;

/** Intercepts each request of a consumer inside its filters (order 100), before one of them can replace the response. */
@Activate(order = 150)
public final class JoiningProtocol implements Protocol {
    private final Protocol next;

    public JoiningProtocol(Protocol next) {
        this.next = next;
    }

    @Override
    public <T> Invoker<T> refer(Class<T> type, URL url) {
        Invoker<T> invoker = next.refer(type, url);
        return UrlUtils.isRegistry(url)
                ? invoker
                : InterceptedInvoker.of(invoker, invocation -> ConsumerCall.send(invoker, invocation));
    }

    @Override
    public <T> Exporter<T> export(Invoker<T> invoker) {
        return next.export(invoker);
    }

    @Override
    public int getDefaultPort() {
        return next.getDefaultPort();
    }

    @Override
    public List<ProtocolServer> getServers() {
        return next.getServers();
    }

    @Override
    public void destroy() {
        next.destroy();
    }
}
