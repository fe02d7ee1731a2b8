package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The agent's repair of the expression context that the state machines of client 2.7 share. */
@Tag("nightly")
class AgentExpressionsIT {

    @Test
    void concurrentInstancesKeepTheirVariables() throws Exception {
        try (Application agency = Deployment.on(Dialect.MARIADB).start("expressions", Application.WITH_AGENT)) {
            assertThat(agency.scenario("", "ConcurrentExpressions.countForeignValues")).isEqualTo("0");
        }
    }
}
