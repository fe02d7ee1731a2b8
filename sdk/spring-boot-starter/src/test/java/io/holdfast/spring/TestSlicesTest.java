package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.holdfast.api.State;
import io.holdfast.spring.DisabledTest.Orders;
import io.holdfast.test.HoldfastTest;
import io.holdfast.test.TestCoordinator;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.security.servlet.SecurityAutoConfiguration;
import org.springframework.boot.autoconfigure.security.servlet.SecurityFilterAutoConfiguration;
import org.springframework.boot.test.autoconfigure.jdbc.JdbcTest;
import org.springframework.boot.test.autoconfigure.web.servlet.WebMvcTest;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.test.web.servlet.assertj.MockMvcTester;

@Tag("extended")
class TestSlicesTest {

    /** Some properties of the build begin with holdfast too. */
    static class WithoutSystemProperties implements ApplicationContextInitializer<ConfigurableApplicationContext> {
        @Override
        public void initialize(ConfigurableApplicationContext context) {
            context.getEnvironment().getPropertySources()
                    .remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        }
    }

    @Nested
    @JdbcTest
    @ContextConfiguration(classes = {Orders.class, Warehouse.class})
    class DataSlice {
        @Test
        void participantIsPlainButTransactionIsRefused(@Autowired Orders orders, @Autowired Stock stock) {
            stock.reserve("tea");
            assertThatIllegalStateException().isThrownBy(() -> orders.order(() -> stock.reserve("tea")))
                    .withMessageContaining("test slice");
        }
    }

    @Nested
    @JdbcTest(properties = "holdfast.server=embedded")
    @HoldfastTest
    @ImportAutoConfiguration(HoldfastAutoConfiguration.class)
    @ContextConfiguration(classes = {Orders.class, Warehouse.class}, initializers = WithoutSystemProperties.class)
    class DataSliceWithHoldfast {
        @Test
        void transactionIsConfirmed(@Autowired Orders orders, @Autowired Stock stock, TestCoordinator coordinator) {
            TestTransaction.end();
            orders.order(() -> stock.reserve("tea"));
            coordinator.settle();
            assertThat(coordinator.last()).isEqualTo(State.CONFIRMED);
        }
    }

    @Nested
    @WebMvcTest(properties = "holdfast.problemdetails.enabled=true", excludeAutoConfiguration = {
            SecurityAutoConfiguration.class, SecurityFilterAutoConfiguration.class})
    @ContextConfiguration(classes = {Orders.class, ProblemDetailsTest.Failing.class})
    class WebSlice {
        @Test
        void callerWithoutParticipantsRuns(@Autowired Orders orders) {
            AtomicBoolean hasRun = new AtomicBoolean();
            orders.order(() -> hasRun.set(true));
            assertThat(hasRun).isTrue();
        }

        @Test
        void problemDetailsApplyAfterOwnAdvice(@Autowired MockMvcTester mvc) {
            assertThat(mvc.get().uri("/rejected").exchange().getResponse().getStatus()).isEqualTo(422);
            assertThat(mvc.get().uri("/handled").exchange().getResponse().getStatus()).isEqualTo(400);
        }
    }
}
