package io.holdfast.spring.internal.dubbo;

import org.apache.dubbo.cache.Cache;
import org.apache.dubbo.cache.CacheFactory;
import org.apache.dubbo.common.URL;
import org.apache.dubbo.rpc.Invocation;
import org.jspecify.annotations.Nullable;

/** Disables the result cache within a transaction. A hit would report a reservation that was never made, or has been cancelled. */
public final class BypassingCacheFactory implements CacheFactory {
    private final CacheFactory next;

    public BypassingCacheFactory(CacheFactory next) {
        this.next = next;
    }

    @Override
    public @Nullable Cache getCache(URL url, Invocation invocation) {
        return ConsumerCall.isInTransaction(invocation) || Attachments.header(invocation) != null
                ? null
                : next.getCache(url, invocation);
    }
}
