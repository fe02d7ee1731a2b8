package io.holdfast.spring.internal.web;

import io.holdfast.spring.internal.analysis.HeldObjects;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.NativeDetector;
import org.springframework.util.ClassUtils;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/**
 * Lets HTTP clients that the application has made itself join its transactions, if they are beans or a bean holds them. Those that Spring Boot
 * builds join by {@link HttpClientCustomizers}.
 */
public final class JoinedClients implements BeanPostProcessor {

    private static final boolean HAS_WEB_CLIENT = ClassUtils.isPresent(
            "org.springframework.web.reactive.function.client.WebClient", JoinedClients.class.getClassLoader());
    /** Others are wrappers or mocks, which building them anew would lose. */
    private static final String CLIENT_OF_SPRING = "org.springframework.web.client.DefaultRestClient";

    @Override
    @SuppressWarnings("ReferenceEquality") // a client that already joins is returned itself
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!isClient(bean) && !NativeDetector.inNativeImage()) {
            for (Object client : HeldObjects.of(bean, JoinedClients::isClient)) {
                Object joining = joining(client);
                if (joining != client) {
                    HeldObjects.overwrite(client, joining);
                }
            }
        }
        return joining(bean);
    }

    private static boolean isClient(Object value) {
        return value instanceof RestTemplate || value instanceof RestClient || value instanceof RestClient.Builder
                || HAS_WEB_CLIENT && OutgoingExchanges.isClient(value);
    }

    private static Object joining(Object bean) {
        if (bean instanceof RestTemplate template) {
            OutgoingRequestFactory.join(template);
        } else if (bean instanceof RestClient.Builder builder) {
            OutgoingRequestFactory.join(builder);
        } else if (bean instanceof RestClient client && client.getClass().getName().equals(CLIENT_OF_SPRING)) {
            return joiningCopy(client);
        } else if (HAS_WEB_CLIENT) {
            return OutgoingExchanges.joining(bean);
        }
        return bean;
    }

    private static RestClient joiningCopy(RestClient client) {
        RestClient.Builder builder = client.mutate();
        RestClient joining = OutgoingRequestFactory.join(builder) ? builder.build() : client;
        OutgoingRequestFactory.install(joining);
        return joining;
    }
}
