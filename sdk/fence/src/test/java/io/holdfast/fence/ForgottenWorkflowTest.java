package io.holdfast.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Operation;
import java.time.Duration;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

class ForgottenWorkflowTest {

    private static Delivery compensation(String gid) {
        return new Delivery(new BranchCall(gid, "trip.1", Operation.COMPENSATE), Duration.ofSeconds(30), () -> true);
    }

    @Test
    @SuppressWarnings("try") // registered while the fence is called
    void aWorkflowWithoutRowsCountsAsEmptyOnlyWithinTheRetention() throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        Fence steps = Fence.steps(database);
        String old = "old-" + UUID.randomUUID();
        OpenTransactions.Source coordinator = new OpenTransactions.Source() {
            @Override
            public boolean isOpen(String gid) {
                return gid.equals(old);
            }

            @Override
            public boolean isOlderThan(String gid, Duration age) {
                return gid.equals(old);
            }
        };
        try (OpenTransactions.Registration registered = OpenTransactions.register(coordinator)) {
            assertThat(steps.pass(compensation("young"), () -> true).result()).isEqualTo(FenceResult.EMPTY);
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> steps.pass(compensation(old), () -> true))
                        .hasMessageContaining("manual review");
            }
        }
    }
}
