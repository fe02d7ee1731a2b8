package io.holdfast.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.sql.Connection;
import java.sql.Statement;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

class RetentionTest {

    @Test
    void oldRowsOfOpenTransactionsStayAndDoNotBlockTheBatch() throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID());
        try (Connection connection = database.getConnection(); Statement statement = connection.createStatement()) {
            Fence fence = Fence.local(database);
            assertThat(fence.id()).isNotEmpty();
            statement.execute("insert into holdfast_fence select 'open-' || x, 'commit', 'confirmed', 0, 1"
                    + " from system_range(1, 1200)");
            statement.execute("insert into holdfast_fence select 'done-' || x, 'stock.1', 'never_tried', 0, 2"
                    + " from system_range(1, 1100)");
            OpenTransactions.Source coordinator = gid -> gid.startsWith("open-");

            assertThatThrownBy(() -> CleanUps.run(fence, gid -> {
                throw new IOException("no answer");
            })).hasMessage("no answer");
            assertThat(CleanUps.run(fence, coordinator)).isEqualTo(FenceSettings.CLEAN_ROWS);
            assertThat(CleanUps.run(fence, coordinator)).isEqualTo(100);
            assertThat(CleanUps.run(fence, coordinator)).isZero();
            assertThat(CleanUps.allFinished(fence) + CleanUps.allFinished(fence)).isEqualTo(1200);
        }
    }
}
