package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.State;
import io.holdfast.client.Holdfast;
import io.holdfast.client.internal.ClientRuntime;
import java.util.Map;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

@HoldfastTest
@SpringJUnitConfig(NestedSpringTest.Application.class)
class NestedSpringTest {

    @Configuration(proxyBeanMethods = false)
    static class Application {
        @Bean
        Holdfast holdfast(Environment environment) {
            return Holdfast.connect(Map.of("holdfast.server", environment.getRequiredProperty("holdfast.server")));
        }
    }

    @Test
    void aTestHasTheCoordinatorOfItsApplication(@Autowired Holdfast holdfast, TestCoordinator coordinator) {
        assertThat(((ClientRuntime) holdfast).link()).isSameAs(coordinator);
    }

    @Nested
    class Inside {

        @Test
        void aNestedTestHasItToo(@Autowired Holdfast holdfast, TestCoordinator coordinator) {
            Stock stock = holdfast.branch(Stock.class);
            holdfast.tcc().and(stock::reserve, "tea").run().get();

            assertThat(((ClientRuntime) holdfast).link()).isSameAs(coordinator);
            assertThat(coordinator.last()).isEqualTo(State.CONFIRMED);
        }
    }
}
