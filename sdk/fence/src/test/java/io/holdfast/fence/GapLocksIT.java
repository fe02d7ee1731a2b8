package io.holdfast.fence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Operation;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;

/** A Try in the long transaction of its caller locks only its own fence row, whatever the statistics of InnoDB say. */
class GapLocksIT {

    private static final Variant VARIANT = Variant.MARIADB_REPEATABLE_READ;
    private static final JdbcFence FENCE = JdbcFence.on(Dialect.MARIADB, "gap_fence");

    private static FenceResult reserve(Connection connection, String gid) throws SQLException {
        connection.setAutoCommit(false);
        return FENCE.guard(connection, new BranchCall(gid, "stock.1", Operation.TRY), same -> {
        });
    }

    @Test
    void anUncommittedTryDoesNotBlockAnother() throws SQLException {
        VARIANT.require();
        try (Connection slow = VARIANT.open();
                Connection other = VARIANT.open();
                Statement setup = other.createStatement()) {
            other.setAutoCommit(true);
            for (String create : FENCE.createTableSql()) {
                setup.execute(create);
            }
            setup.execute("insert into gap_fence select md5(seq), 'stock.1', 'confirmed', 0, seq"
                    + " from seq_1_to_5000");
            setup.execute("analyze table gap_fence");
            setup.execute("set innodb_lock_wait_timeout = 1");

            assertThat(reserve(slow, "slow")).isEqualTo(FenceResult.RAN);
            assertThat(reserve(other, "other")).isEqualTo(FenceResult.RAN);
        }
    }
}
