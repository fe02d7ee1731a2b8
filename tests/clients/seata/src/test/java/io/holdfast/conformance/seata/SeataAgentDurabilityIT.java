package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A PostgreSQL server whose commits stop being durable while a transaction is in progress. */
@Tag("nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledIf(value = "supportsPostgres", disabledReason = "AT on PostgreSQL needs the client 1.7")
class SeataAgentDurabilityIT {

    private final Database database = Dialect.POSTGRESQL.database("orders");
    private final Server server = Server.launch("seata.acceptedRisks: []");
    private final Application shop = new Application(ClientVersion.SELECTED, "durable", Dialect.POSTGRESQL,
            List.of(server), Application.WITH_AGENT, "driver.mode=at", "driver.actions=Fenced");

    SeataAgentDurabilityIT() throws Exception {
        database.execute(Database.FENCE_TABLE, "create table tally (id int)");
        shop.scenario("", "FencedSagas.createTable");
    }

    static boolean supportsPostgres() {
        return ClientVersion.SELECTED.isAtLeast("1.7");
    }

    @AfterEach
    void restoreSettings() throws SQLException {
        configure("synchronous_standby_names", "");
        configure("synchronous_commit", "on");
        configure("client_min_messages", "notice");
    }

    @AfterAll
    void stop() throws SQLException {
        shop.close();
        server.close();
        database.execute("drop table tcc_fence_log", "drop table tally", "drop table saga_fence");
    }

    private void configure(String setting, String value) throws SQLException {
        database.execute("alter system set " + setting + " = '" + value + "'", "select pg_reload_conf()");
        eventually(() -> assertThat(database.column("show " + setting)).containsExactly(value));
    }

    /** The checkpointer applies the setting later than the sessions. */
    private void withoutStandby(Supplier<String> work) throws SQLException {
        configure("synchronous_standby_names", "absent");
        database.execute("checkpoint");
        CompletableFuture<String> done = CompletableFuture.supplyAsync(work);
        eventually(() -> {
            database.execute("select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'");
            assertThat(done).isCompleted();
        });
        restoreSettings();
    }

    @Test
    void branchThatMissesTheStandbyIsVetoed() throws Exception {
        Account account = database.newAccount();
        String xid = shop.begin();

        withoutStandby(() -> shop.scenario(xid, "Handoffs.run", "write", account.update(5)));

        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("has not reached the synchronous standby");
        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    @Test
    void rollbackThatMissesTheStandbyIsAnIncident() throws Exception {
        String xid = shop.begin(database.newAccount().add(5));

        withoutStandby(() -> shop.rollback(xid));

        eventually(() -> assertThat(server.output()).contains(xid + ":late:refused"));
    }

    @Test
    void sagaFenceWithoutAnXidNeedsADurableCommit() throws Exception {
        String write = "insert into tally values (4)";
        assertThatThrownBy(() -> runStep("set local synchronous_commit = off", write))
                .hasMessageContaining("Holdfast agent");
        assertThat(database.column("select id from tally where id = 4")).isEmpty();

        withoutStandby(() -> {
            assertThatThrownBy(() -> runStep("select 1", write))
                    .hasMessageContaining("has not reached the synchronous standby");
            return "";
        });
    }

    private void runStep(String preparation, String write) {
        shop.scenario("", "FencedSagas.run", Database.newId(), "tally", "1", "true", preparation, write);
    }

    @ParameterizedTest
    @CsvSource({"client_min_messages, error, warning", "synchronous_commit, local, on"})
    void settingThatCanMissTheStandbyIsRefused(String setting, String unsafe, String safe) throws Exception {
        configure(setting, unsafe);
        configure("synchronous_standby_names", "absent");

        // It changes no row, so it never waits for the standby.
        eventually(() -> assertThat(
                shop.scenario(shop.begin(), "Sessions.proxied", "update account set balance = 0 where id = ''"))
                .contains("set " + setting + "=" + safe));
    }

    @Test
    void phaseTwoWaitsForDurableCommits() throws Exception {
        Account account = database.newAccount();
        String undone = shop.begin(account.add(5));
        String confirmed = shop.begin();
        shop.scenario(confirmed, "Fenced.confirming", "insert into tally values (1)", "insert into tally values (2)");
        configure("synchronous_commit", "off");
        // The agent remembers a durable database for a few seconds.
        eventually(() -> assertThatThrownBy(
                () -> shop.scenario(shop.begin(), "Fenced.execute", "insert into tally values (3)"))
                .hasMessageContaining("a crash loses"));

        shop.commit(confirmed);
        assertThat(shop.rollback(undone)).isEqualTo("RollbackRetrying");

        assertThat(database.column("select id from tally where id = 2")).isEmpty();
        assertThat(account.balance()).isEqualTo(105);
        restoreSettings();
        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }
}
