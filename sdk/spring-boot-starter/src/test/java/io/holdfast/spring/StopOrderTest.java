package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.spring.internal.participant.ParticipantCalls;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** A participant uses connections to others, as to Redis or Kafka. Spring starts and stops them in phase 0. */
class StopOrderTest {

    private static final List<Boolean> CALLS = new ArrayList<>();

    /** Notes whether participants are called when it starts and when it stops. */
    private static final class Connections implements SmartLifecycle {
        private final ObjectProvider<ParticipantCalls> calls;
        private boolean isRunning;

        Connections(ObjectProvider<ParticipantCalls> calls) {
            this.calls = calls;
        }

        @Override
        public void start() {
            isRunning = true;
            CALLS.add(calls.getObject().isRunning());
        }

        @Override
        public void stop() {
            isRunning = false;
            CALLS.add(calls.getObject().isRunning());
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }

        @Override
        public int getPhase() {
            return 0;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Application {
        @Bean
        Connections connections(ObjectProvider<ParticipantCalls> calls) {
            return new Connections(calls);
        }

        @Bean
        DataSource db() {
            return Databases.fresh();
        }
    }

    @Test
    void participantsAreCalledOnlyWhileTheirConnectionsAreOpen() {
        Applications.with(HoldfastAutoConfiguration.class)
                .withPropertyValues("holdfast.server=embedded").withUserConfiguration(Application.class)
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(CALLS).containsExactly(false, false);
    }
}
