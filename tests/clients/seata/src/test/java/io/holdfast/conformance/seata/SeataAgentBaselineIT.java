package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.testkit.component.MariaDbServer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The agent with Seata's own server, which would ignore its vetoes. */
@Tag("nightly")
class SeataAgentBaselineIT {

    private static final Dialect DIALECT = Dialect.MARIADB;

    @Test
    void agentRefusesTheServerOfSeata() throws Exception {
        MariaDbServer.require();
        // Downloads the libraries while there is a network.
        ClientVersion.SELECTED.classPath();
        BaselineServer.classPath();

        LoopbackNetwork.run(SeataAgentBaselineIT.class);
    }

    static void main() throws Exception {
        Account account = DIALECT.database("orders").newAccount();
        try (BaselineServer server = new BaselineServer()) {
            // Recent clients already fail to start.
            assertThatThrownBy(() -> deposit(server, account, "driver.mode=at", Application.WITH_AGENT))
                    .isInstanceOf(ClientException.class);
            assertThat(account.balance()).isEqualTo(100);

            deposit(server, account, "driver.mode=at");
            assertThat(account.balance()).isEqualTo(105);
        }
    }

    private static void deposit(BaselineServer server, Account account, String... properties) throws Exception {
        try (Application shop = new Application(ClientVersion.SELECTED, "shop", DIALECT, List.of(server), properties)) {
            shop.transactional(account.add(5));
        }
    }
}
