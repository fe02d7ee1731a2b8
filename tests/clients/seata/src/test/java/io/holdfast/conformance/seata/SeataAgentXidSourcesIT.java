package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Work joins a transaction only if the agent has seen its xid arrive, and only while its caller waits. */
@Tag("nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SeataAgentXidSourcesIT {

    private static final String HANDED_OVER = "acceptHandedOverXids";

    private final Database database = Dialect.MARIADB.database("orders");
    private final Server server = Server.launch("seata.acceptedRisks: []");
    private final Application shop = new Application(ClientVersion.SELECTED, "shop", Dialect.MARIADB, List.of(server),
            Application.WITH_AGENT, "driver.mode=at", "holdfast.agent." + HANDED_OVER + "=false");

    SeataAgentXidSourcesIT() throws Exception {
    }

    @AfterAll
    void stop() {
        shop.close();
        server.close();
    }

    @ParameterizedTest
    @CsvSource({"resumed,false", "task,true", "nestedTask,true"})
    void launcherPassesOnItsXid(String route, String acceptsTasks) throws Exception {
        Account account = database.newAccount();

        assertThat(shop.scenario("", "XidSources.launcher", account.update(5), route, acceptsTasks)).isEmpty();

        assertThat(account.balance()).isEqualTo(105);
    }

    @ParameterizedTest
    @ValueSource(strings = {"task", "nestedTask"})
    void taskNeedsAWaiverToJoin(String route) throws Exception {
        Account account = database.newAccount();

        assertThatThrownBy(() -> shop.scenario("", "XidSources.launcher", account.update(5), route, "false"))
                .hasMessageContainingAll("cannot commit", route.equals("task") ? "acceptBoundTasks" : HANDED_OVER);

        assertThat(account.balance()).isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource({"direct," + HANDED_OVER, "resumed," + HANDED_OVER, "boundTask," + HANDED_OVER,
            "task,would survive a rollback"})
    void handedOverXidIsRefused(String route, String refusal) throws Exception {
        Account account = database.newAccount();
        String xid = shop.begin();

        assertThat(shop.scenario("", "XidSources.listener", account.update(5), xid, route)).contains(refusal);

        assertThat(account.balance()).isEqualTo(100);
        assertThatThrownBy(() -> shop.commit(xid)).isInstanceOf(ClientException.class);
    }

    @Test
    void taskOfABorrowingStageDoesNotJoinTheLender() throws Exception {
        Account account = database.newAccount();

        assertThat(shop.scenario("", "XidSources.borrowingStage", account.update(5))).contains(HANDED_OVER);
    }

    @Test
    void servletBindsTheXidOfItsRequest() throws Exception {
        Account account = database.newAccount();
        String xid = shop.begin();

        assertThat(shop.scenario("", "XidSources.servlet", account.update(5), xid, "false")).isEmpty();
        assertThat(account.balance()).isEqualTo(105);

        shop.rollback(xid);
        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    @Test
    void writeAfterTheResponseIsRefused() throws Exception {
        Account account = database.newAccount();
        String xid = shop.begin();

        assertThat(shop.scenario("", "XidSources.servlet", account.update(5), xid, "true"))
                .contains("before you respond");

        assertThat(account.balance()).isEqualTo(100);
        assertThatThrownBy(() -> shop.commit(xid)).isInstanceOf(ClientException.class);
    }

    @Test
    void customContextIsRefused() {
        assertThatThrownBy(() -> shop.scenario("", "InheritedContext.bind", shop.begin()))
                .hasMessageContaining("Remove this ContextCore");
    }
}
