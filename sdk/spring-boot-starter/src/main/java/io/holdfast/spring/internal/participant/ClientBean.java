package io.holdfast.spring.internal.participant;

import io.holdfast.client.Holdfast;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.spring.internal.disabled.DisabledClient;
import org.springframework.beans.factory.ObjectProvider;

/** Resolves the application's client. */
public final class ClientBean {

    private ClientBean() {
    }

    /** The client behind the bean of type {@link Holdfast}, which may be one of the application. */
    public static ClientRuntime resolve(ObjectProvider<Holdfast> holdfast) {
        Holdfast found = holdfast.getObject();
        if (found instanceof ClientRuntime client) {
            return client;
        }
        if (found instanceof DisabledClient) {
            throw DisabledClient.refuseRequest();
        }
        throw new IllegalStateException("the Holdfast bean has the unsupported type " + found.getClass().getName()
                + ". Create it with Holdfast.connect, or remove it");
    }
}
