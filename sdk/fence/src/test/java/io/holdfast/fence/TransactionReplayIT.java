package io.holdfast.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.DriverManager;
import java.util.Properties;
import org.junit.jupiter.api.Test;

/** A driver that replays a transaction in a new session would run a branch that another delivery has completed. */
class TransactionReplayIT {

    private static String idWith(String scheme, String replays) throws Exception {
        Variant.MARIADB_READ_COMMITTED.require();
        String url = Variant.MARIADB_READ_COMMITTED.url().replace("jdbc:mariadb:", scheme);
        Properties options = new Properties();
        options.setProperty("transactionReplay", replays);
        return Fence.local(new SmallPool(() -> DriverManager.getConnection(url, options)).dataSource(),
                FenceSettings.defaults().withCreate(FenceSettings.Create.ALWAYS)).id();
    }

    @Test
    void itIsRefusedInAFailoverMode() throws Exception {
        assertThatThrownBy(() -> idWith("jdbc:mariadb:sequential:", "TRUE")).hasMessageContaining("transactionReplay");
        assertThat(idWith("jdbc:mariadb:sequential:", "false")).isEqualTo(idWith("jdbc:mariadb:", "true"));
    }
}
