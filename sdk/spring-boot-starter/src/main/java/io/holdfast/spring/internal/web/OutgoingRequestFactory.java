package io.holdfast.spring.internal.web;

import io.holdfast.client.internal.propagation.OutgoingRequest;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.URI;
import java.util.List;
import java.util.function.Consumer;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/**
 * Bypasses {@link OutgoingRequests} outside a transaction, because Spring buffers the whole request body as soon as a client has an
 * interceptor. Spring has no setting for that, so this takes the place of the factory that a client caches in a private field. Where that
 * fails, requests are buffered and still join.
 */
final class OutgoingRequestFactory extends InterceptingClientHttpRequestFactory {

    private static final String CACHE = "interceptingRequestFactory";

    private final List<ClientHttpRequestInterceptor> interceptors;

    private OutgoingRequestFactory(ClientHttpRequestFactory factory, List<ClientHttpRequestInterceptor> interceptors) {
        super(factory, interceptors);
        this.interceptors = interceptors;
    }

    static void join(RestTemplate template) {
        OutgoingRequests.addTo(template.getInterceptors());
        install(template, "requestFactory");
    }

    /** Returns whether the builder did not join before. */
    @SuppressWarnings("unchecked")
    static boolean join(RestClient.Builder builder) {
        boolean[] isNew = new boolean[1];
        builder.requestInterceptors(all -> isNew[0] = OutgoingRequests.addTo(all));
        if (isNew[0] && ReflectionUtils.findField(builder.getClass(), "defaultRequest") != null) {
            var own = (Consumer<RestClient.RequestHeadersSpec<?>>) read(builder, "defaultRequest");
            // Nothing else is called between the build of a client and its first request.
            builder.defaultRequest(request -> {
                if (read(request, "this$0") instanceof RestClient client) {
                    install(client);
                }
                if (own != null) {
                    own.accept(request);
                }
            });
        }
        return isNew[0];
    }

    static void install(RestClient client) {
        install(client, "clientRequestFactory");
    }

    @SuppressWarnings("unchecked")
    private static void install(Object client, String factoryField) {
        Field cache = field(client, CACHE);
        if (cache != null && !(ReflectionUtils.getField(cache, client) instanceof OutgoingRequestFactory)
                && read(client, "bufferingPredicate") == null
                && read(client, factoryField) instanceof ClientHttpRequestFactory factory
                && read(client, "interceptors") instanceof List<?> all) {
            ReflectionUtils.setField(cache, client,
                    new OutgoingRequestFactory(factory, (List<ClientHttpRequestInterceptor>) all));
        }
    }

    private static @Nullable Object read(Object owner, String name) {
        Field field = field(owner, name);
        return field == null ? null : ReflectionUtils.getField(field, owner);
    }

    private static @Nullable Field field(Object owner, String name) {
        Field field = ReflectionUtils.findField(owner.getClass(), name);
        return field != null && field.trySetAccessible() ? field : null;
    }

    @Override
    protected ClientHttpRequest createRequest(URI uri, HttpMethod method, ClientHttpRequestFactory factory) {
        if (!interceptors.stream().allMatch(OutgoingRequests.class::isInstance) || OutgoingRequest.isPossible()) {
            return super.createRequest(uri, method, factory);
        }
        try {
            ClientHttpRequest request = factory.createRequest(uri, method);
            return OutgoingRequest.dropsHeader() ? withoutContext(request) : request;
        } catch (IOException e) {
            // This method cannot throw it. The intercepting request tries again when it is executed, and can.
            return super.createRequest(uri, method, factory);
        }
    }

    /** A proxy keeps the interface by which Spring recognizes a streaming request. */
    private static ClientHttpRequest withoutContext(ClientHttpRequest request) {
        ProxyFactory proxy = new ProxyFactory(request);
        proxy.addAdvice((MethodInterceptor) call -> {
            if (call.getMethod().getName().equals("execute")) {
                OutgoingRequests.removeContext(request.getHeaders());
            }
            return call.proceed();
        });
        return (ClientHttpRequest) proxy.getProxy(request.getClass().getClassLoader());
    }
}
