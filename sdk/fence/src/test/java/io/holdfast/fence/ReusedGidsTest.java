package io.holdfast.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Operation;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReusedGidsTest {

    private static final Duration AGE_OF_ROWS = Duration.ofDays(46);

    private static FenceResult deliver(Fence fence, String gid, Operation operation) throws Exception {
        return fence.pass(new Delivery(new BranchCall(gid, "pay.1", operation), Duration.ofSeconds(30), () -> true),
                () -> true).result();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SuppressWarnings("try") // registered while the fence is called
    void onlyItsOwnTransactionRepeatsOrCompensatesAnOldAction(boolean isIntent) throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        Fence fence = isIntent ? Fence.intent(database) : Fence.local(database);
        String reused = "reused-" + UUID.randomUUID();
        deliver(fence, reused, Operation.ACTION);
        deliver(fence, "waiting", Operation.ACTION);
        try (Connection connection = database.getConnection(); Statement sql = connection.createStatement()) {
            sql.executeUpdate(
                    "update holdfast_fence set changed_at_millis = changed_at_millis - " + AGE_OF_ROWS.toMillis());
        }
        OpenTransactions.Source coordinator = new OpenTransactions.Source() {
            @Override
            public boolean isOpen(String gid) {
                return false;
            }

            @Override
            public boolean isYoungerThan(String gid, Duration age) {
                return (gid.equals(reused) ? Duration.ofMinutes(1) : AGE_OF_ROWS).compareTo(age) < 0;
            }
        };

        try (OpenTransactions.Registration registered = OpenTransactions.register(coordinator)) {
            for (Operation operation : List.of(Operation.ACTION, Operation.COMPENSATE)) {
                assertThatThrownBy(() -> deliver(fence, reused, operation)).hasMessageContaining("earlier transaction");
            }
            assertThat(deliver(fence, "waiting", Operation.ACTION)).isEqualTo(FenceResult.ALREADY_DONE);
            assertThat(deliver(fence, "waiting", Operation.COMPENSATE)).isEqualTo(FenceResult.RAN);
        }
    }
}
