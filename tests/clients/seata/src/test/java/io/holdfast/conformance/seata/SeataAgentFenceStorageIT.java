package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The row of a fence is as durable as the work of its method, and phase 2 finds it. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class SeataAgentFenceStorageIT extends FenceFixture {

    SeataAgentFenceStorageIT(Dialect dialect) throws Exception {
        super(dialect);
    }

    @BeforeParameterizedClassInvocation
    static void start(Dialect dialect) throws Exception {
        start(dialect, Hibernate.V5);
    }

    @Test
    void tryCannotWriteWhatItsFenceCannotRollBack() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        account.database().execute("create table if not exists Legacy_Hold (id int) engine MyISAM",
                "create or replace view legacy_holds as select * from Legacy_Hold",
                "create table if not exists hold_request (id int)",
                "drop trigger if exists copy_hold",
                "create trigger copy_hold after insert on hold_request for each row insert into Legacy_Hold values (1)");

        for (String target : List.of("Legacy_Hold", "legacy_holds", "hold_request")) {
            assertRefused("legacy_hold has the engine MyISAM", "Fenced.execute", account.update(5),
                    "insert into " + target + " values (1)");
        }
        assertThat(account.database().column("select id from Legacy_Hold")).isEmpty();
        commit("Fenced.execute", account.update(5), "delete from hold_request");
    }

    @Test
    void stalledTryDoesNotFollowItsCancel() throws Exception {
        String xid = shop.begin();
        assertThatThrownBy(() -> shop.scenario(xid, "Fenced.stalled", account.update(5), "cancelled"))
                .hasMessageContaining("no Cancel would follow it");
        assertThat(account.balance()).isEqualTo(100);

        commit("Fenced.stalled", account.update(5), "undecided");
        assertThat(account.balance()).isEqualTo(105);
    }

    @Test
    void fenceTableMustOutlastACrash() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        account.database().execute("alter table tcc_fence_log set unlogged");
        try {
            Eventually.eventually(() -> assertRefused("SET LOGGED", "Fenced.execute", account.update(0)));
        } finally {
            account.database().execute("alter table tcc_fence_log set logged");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
            "the unique key|partition by range (branch_id);create table part partition of tcc_fence_log default"
                    + ";create unique index on only tcc_fence_log (xid, branch_id)",
            "the unique key|;create unique index on tcc_fence_log (xid, branch_id) where status = 2",
            "SET LOGGED|partition by range (branch_id);create unlogged table part partition of tcc_fence_log default"
                    + ";create unique index on tcc_fence_log (xid, branch_id)"})
    void fenceNeedsAValidKeyAndLoggedPartitions(String reason, String definition) throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        account.database().execute("alter table tcc_fence_log rename to kept_fence",
                "create table tcc_fence_log (like kept_fence) " + definition);
        try {
            Eventually.eventually(() -> assertRefused(reason, "Fenced.execute", account.update(0)));
        } finally {
            account.database().execute("drop table tcc_fence_log", "alter table kept_fence rename to tcc_fence_log");
        }
    }

    @Test
    void tryCannotWeakenItsCommit() throws Exception {
        assertRefused("without synchronous_commit", "Fenced.execute", account.update(5),
                "set local synchronous_commit = off");
        assertRefused("without synchronous_commit", "Fenced.execute", account.update(5),
                "select set_config('synchronous_commit', 'off', true)");
        if (dialect == Dialect.POSTGRESQL) {
            assertRefused("a crash loses", "Fenced.execute", account.update(5),
                    "select set_config('synchronous' || '_commit', 'off', true)");
        }
    }

    @Test
    void cancelDoesNotSearchItsFenceRowInAnotherSchema() throws Exception {
        boolean isPostgres = dialect == Dialect.POSTGRESQL;
        Database database = account.database();
        database.execute("create schema if not exists moved",
                Database.FENCE_TABLE.replace("tcc_fence_log", "if not exists moved.tcc_fence_log"));
        String xid = shop.begin();
        shop.scenario(xid, "MovedFence.reserve", account.update(5));
        shop.scenario("", "MovedFence.inSession", isPostgres ? "set search_path = moved" : "use moved");

        assertThat(shop.rollback(xid)).isEqualTo("RollbackRetrying");
        assertThat(database.column("select xid from moved.tcc_fence_log")).isEmpty();

        shop.scenario("", "MovedFence.inSession", isPostgres ? "set search_path = public" : "use orders");
        Eventually.eventually(
                () -> assertThat(database.column("select status from tcc_fence_log where xid = '" + xid + "'"))
                        .containsExactly("3"));
    }

    @Test
    void cancelIsNotCompletedByAnotherDeployment() throws Exception {
        Database other = dialect.database("billing");
        other.execute(Database.FENCE_TABLE.replace("tcc_fence_log", "if not exists tcc_fence_log"));
        String xid = shop.begin();
        try (Application first = startDeployment("orders")) {
            first.scenario(xid, "MovedFence.reserve", account.update(5));
        }
        try (Application second = startDeployment("billing")) {
            second.scenario("", "MovedFence.configure");

            assertThat(shop.rollback(xid)).isEqualTo("RollbackRetrying");
            assertThat(second.output()).contains("its Try has used another URL or schema");
            assertThat(other.column("select xid from tcc_fence_log")).isEmpty();
        } finally {
            other.execute("drop table tcc_fence_log");
        }
    }

    @Test
    void cancelWaitsForTheRowOfARotatedFence() throws Exception {
        Database database = account.database();
        try (Application deployment = startDeployment("orders")) {
            String xid = shop.begin();
            deployment.scenario(xid, "MovedFence.reserve", account.update(5));
            database.execute("create table old_fence " + (dialect.hasInnoDb()
                    ? "like tcc_fence_log"
                    : "(like tcc_fence_log including all)"),
                    "insert into old_fence select * from tcc_fence_log where xid = '" + xid + "'",
                    "delete from tcc_fence_log where xid = '" + xid + "'");

            assertThat(shop.rollback(xid)).isEqualTo("RollbackRetrying");
            assertThat(deployment.output()).contains("has it; move the rows of " + xid);

            database.execute("insert into tcc_fence_log select * from old_fence");
            Eventually.eventually(
                    () -> assertThat(database.column("select status from tcc_fence_log where xid = '" + xid + "'"))
                            .containsExactly("3"));
        } finally {
            database.execute("drop table if exists old_fence");
        }
    }

    @Test
    void deletedFenceRowIsAnIncident() throws Exception {
        try (Application deployment = startDeployment("orders")) {
            String declined = shop.begin();
            deployment.scenario(declined, "MovedFence.reserve", account.update(5) + " and balance < 0");
            assertThat(shop.rollback(declined)).isEqualTo("Rollbacked");
            String xid = shop.begin();
            deployment.scenario(xid, "MovedFence.reserve", account.update(5));
            account.database().execute("delete from tcc_fence_log where xid = '" + xid + "'");

            shop.rollback(xid);

            Eventually.eventually(() -> assertThat(server.output()).contains(xid + ":late:refused")
                    .doesNotContain(declined + ":late:"));
        }
    }

    private Application startDeployment(String database) throws Exception {
        return new Application(ClientVersion.SELECTED, "regional", dialect, List.of(server), Application.WITH_AGENT,
                "driver.mode=none", "driver.actions=Fenced", "driver.fenceDatabase=" + database);
    }

    @Test
    void tryCannotWriteAnUnloggedTable() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        account.database().execute("create unlogged table if not exists fleeting (id int)");
        assertRefused("is UNLOGGED", "Fenced.execute", account.update(5), "insert into fleeting values (1)");
        account.database().execute("drop table fleeting");
    }
}
