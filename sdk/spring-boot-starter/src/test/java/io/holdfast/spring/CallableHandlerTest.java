package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.propagation.IncomingRequest;
import io.holdfast.client.internal.propagation.OutgoingRequest;
import io.holdfast.spring.internal.web.AsyncHandlers;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.springframework.web.method.HandlerMethod;
class CallableHandlerTest extends TwoTenants {

    public Callable<String> handle() {
        return () -> "done";
    }

    @Test
    void handlerThatWouldLoseItsTenantIsRefused() throws Exception {
        HandlerMethod handler = new HandlerMethod(this, "handle");
        application(router(true)).withBean(RestoringTenants.class).run(context -> {
            ClientRuntime client = context.getBean(ClientRuntime.class);
            AsyncHandlers handlers = new AsyncHandlers(context.getBeanFactory());
            KEY.set("acme");

            assertThatThrownBy(client.tcc().run(() -> handlers.beforeHandler(handler,
                    IncomingRequest.of(client, Objects.requireNonNull(OutgoingRequest.begin()).header())))::get)
                    .hasMessageContaining("would run without the tenant");
        });
    }
}
