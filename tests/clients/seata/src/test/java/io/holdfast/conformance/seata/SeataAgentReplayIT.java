package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** MariaDB's driver could replay a rollback after its retry has released the row to another transaction. */
@Tag("nightly")
class SeataAgentReplayIT {

    private static final String REFUSAL = "with transactionReplay=true";

    private static Application launch(Server server, boolean replays) throws Exception {
        String url = Dialect.MARIADB.database("DATABASE").url().replace("jdbc:mariadb:", "jdbc:mariadb:sequential:");
        return new Application(ClientVersion.SELECTED, "shop", Dialect.MARIADB, List.of(server), Application.WITH_AGENT,
                Application.withMariaDbDriver(),
                "driver.mode=at", "driver.url=" + url + "&transactionReplay=" + replays);
    }

    @Test
    void sagaFenceWithoutAnXidRefusesAReplayingDriver() throws Exception {
        Account account = Dialect.MARIADB.database("orders").newAccount();
        try (Server server = Server.launch("seata.acceptedRisks: []"); Application service = launch(server, true)) {
            service.scenario("", "FencedSagas.createTable");

            assertThatThrownBy(() -> service.scenario("", "FencedSagas.debit", Database.newId(), account.id(), "40"))
                    .hasMessageContaining(REFUSAL);
            assertThat(account.balance()).isEqualTo(100);
        } finally {
            account.database().execute("drop table if exists saga_fence");
        }
    }

    @Test
    void replayingDriverNeitherWritesNorRollsBack() throws Exception {
        assumeTrue(ClientVersion.SELECTED.isAtLeast("2.0"), "older clients have no dialect for this driver");
        Account account = Dialect.MARIADB.database("orders").newAccount();
        Account other = account.database().newAccount();
        try (Server server = Server.launch("seata.acceptedRisks: []")) {
            String xid;
            try (Application shop = launch(server, false)) {
                xid = shop.begin(account.add(1));
            }
            try (Application replaying = launch(server, true);
                    RawClient launcher = RawClient.java(server, "launcher")) {
                launcher.call(Requests.rollback(xid));
                eventually(() -> assertThat(replaying.output()).contains(REFUSAL));
                assertThat(account.balance()).isEqualTo(101);

                assertThat(replaying.scenario(replaying.begin(), "Sessions.proxied", other.update(1)))
                        .contains(REFUSAL);
                assertThat(other.balance()).isEqualTo(100);
            }
            try (Application shop = launch(server, false)) {
                eventually(() -> assertThat(shop.lockedBalance(account)).isEqualTo(100));
            }
        }
    }
}
