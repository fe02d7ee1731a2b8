package io.holdfast.test;

import io.holdfast.client.Holdfast;
import io.holdfast.client.internal.ClientRuntime;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/** Tests of Spring applications. A class of its own, because plain tests have no Spring. */
final class SpringApplications {

    private SpringApplications() {
    }

    static ClientRuntime client(ExtensionContext context) {
        Holdfast holdfast = SpringExtension.getApplicationContext(context).getBean(Holdfast.class);
        if (holdfast instanceof ClientRuntime client) {
            return client;
        }
        throw new IllegalStateException("the bean of type Holdfast is a " + holdfast.getClass().getName()
                + ", which cannot be connected to the test coordinator");
    }
}
