package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.internal.ClientRuntime;
import org.junit.jupiter.api.Test;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

class ReadinessTest {

    private final ApplicationContextRunner withProbe = Banks.with(Banks.Till.class)
            .withBean("springApplicationArguments", Object.class, Object::new)
            .withBean("readinessStateHealthIndicator", Object.class, Object::new);

    @Test
    void participantsTakeCallsWhenTheApplicationIsReady() {
        withProbe.run(context -> {
            assertThat(takesCalls(context)).isFalse();
            AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
            assertThat(takesCalls(context)).isTrue();
        });
    }

    @Test
    void aRunnerCanWaitForASagaOfItsOwnProcess() {
        withProbe.run(context -> {
            Banks.pay(context, 30).get();
            assertThat(Banks.account(context)).isEqualTo(Banks.PAID);
        });
    }

    private static boolean takesCalls(ApplicationContext context) {
        return Boolean.TRUE
                .equals(new DirectFieldAccessor(context.getBean(ClientRuntime.class))
                        .getPropertyValue("isTakingCalls"));
    }
}
