package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The agent and a server with its defaults. */
class SeataAgentIT {

    @Test
    void agentAdmitsItsClientAndItsVetoPreventsTheCommit() throws Exception {
        Account account = Dialect.MARIADB.database("orders").newAccount();
        try (Server server = Server.launch("seata.acceptedRisks: []");
                Application shop = new Application(ClientVersion.SELECTED, "shop", Dialect.MARIADB, List.of(server),
                        Application.WITH_AGENT, "driver.mode=at");
                RawClient launcher = RawClient.java(server, "launcher")) {
            assertThat(launcher.call(Requests.begin()).isSuccess()).as("a begin without the agent").isFalse();
            String committed = shop.transactional(account.add(5));
            assertThat(account.balance()).isEqualTo(105);

            String empty = shop.begin();
            shop.scenario(empty, "Vetoes.cast", "no branch");
            assertThat(server.get("transactions").findParents("gid"))
                    .filteredOn(listed -> listed.path("gid").asText().equals(empty))
                    .singleElement().matches(listed -> !listed.has("resourceTypes"), "a veto has no mode");

            String local = shop.begin(account.add(1));
            shop.scenario(local, "Vetoes.cast", "first reason");
            assertThatThrownBy(() -> shop.commit(local)).hasMessageContaining("cannot commit: first reason");
            eventually(() -> assertThat(account.balance()).isEqualTo(105));

            String remote = shop.begin(account.add(1));
            shop.scenario(remote, "Vetoes.cast", "second\nreason");
            launcher.call(Requests.commit(remote));
            eventually(() -> assertThat(account.balance()).isEqualTo(105));
            assertThat(server.output()).contains("second reason").doesNotContain(":late:");

            String cancelled = shop.begin();
            shop.rollback(cancelled);
            assertThatThrownBy(() -> shop.commit(cancelled)).hasMessageContaining("It will not commit");

            shop.scenario(committed, "Vetoes.cast", "too late");
            eventually(() -> assertThat(server.output()).contains(committed + ":late:refused"));
            assertThat(server.get("transactions/" + committed + ":late:refused/branches/REFUSED_BRANCH/payload")
                    .path("content").asText()).contains("too late");
        }
    }
}
