package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A fence merges the local transactions of its method, and commits them after the method has returned. */
@Tag("nightly")
@ParameterizedClass
@MethodSource("io.holdfast.conformance.seata.SeataAgentPersistenceIT#stacks")
@SuppressWarnings("NullAway.Init")
class SeataAgentFenceIT {
    /** The shared server knows the accounts as an AT table. */
    private static Server server;
    private static Application shop;

    private final Dialect dialect;
    private final Account account;

    SeataAgentFenceIT(Dialect dialect, Hibernate hibernate) throws Exception {
        this.dialect = dialect;
        account = dialect.database("orders").newAccount();
    }

    @BeforeAll
    static void requireFence() {
        assumeTrue(ClientVersion.SELECTED.isAtLeast("1.5"), "older clients have no fence");
    }

    @BeforeParameterizedClassInvocation
    static void start(Dialect dialect, Hibernate hibernate) throws Exception {
        dialect.database("orders").execute(Database.FENCE_TABLE,
                "create table allotment (id varchar(64) primary key, owner varchar(64))",
                "create table posting (id varchar(64) primary key)", "create table tally (id int)");
        server = Server.launch("seata.acceptedRisks: []");
        shop = new Application(ClientVersion.SELECTED, "fenced", dialect, List.of(server), Application.WITH_AGENT,
                hibernate.classPathOption(),
                "driver.mode=at",
                "driver.actions=Fenced", "holdfast.agent.proceduresWithoutCommit=credit,restart,post",
                "holdfast.agent.unlockedTables=tally",
                "holdfast.agent.ownedTables=posting:account");
    }

    @AfterParameterizedClassInvocation
    static void stop(Dialect dialect) throws Exception {
        shop.close();
        server.close();
        dialect.database("orders").execute("drop table tcc_fence_log", "drop table allotment", "drop table posting",
                "drop table tally");
    }

    private String commit(String scenario, String... arguments) {
        String xid = shop.begin();
        String result = shop.scenario(xid, scenario, arguments);
        assertThat(shop.commit(xid)).isEqualTo("Committed");
        return result;
    }

    private void assertRefused(String reason, String scenario, String... arguments) throws SQLException {
        String xid = shop.begin();
        assertThatThrownBy(() -> shop.scenario(xid, scenario, arguments)).hasMessageContaining(reason);
        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining(reason);
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void entitiesNeedOneDeclaredTransaction() throws Exception {
        assertRefused("keeps entities", "Fenced.merge", account.id(), "lockNative add", "addJdbc", "add");
        for (String attributes : List.of("PROPAGATION_SUPPORTS", "PROPAGATION_REQUIRED,readOnly")) {
            assertRefused("keeps entities", "Fenced.declared", account.id(), "lockNative add", attributes);
        }
        assertRefused("has changed outside", "Fenced.declared", account.id(), "lockNative add", "PROPAGATION_REQUIRED",
                "add");
        assertRefused("exceeded its timeout", "Fenced.declared", account.id(), "addJdbc outlastASecond", "timeout_1");
        commit("Fenced.declared", account.id(), "lockNative add", "PROPAGATION_REQUIRED");
        assertThat(account.balance()).isEqualTo(120);
    }

    @Test
    void tryThatReservesNothingGetsNoPhaseTwo() throws Exception {
        String declined = account.update(-500) + " and balance >= 500";
        for (String step : List.of(declined, "batch: " + declined, "exists: " + account.select() + " for update")) {
            assertRefused("has changed no row", "Fenced.reserving", step);
        }

        assertRefused("has changed no row", "Fenced.reserving", dialect == Dialect.POSTGRESQL
                ? "with fee as (select 1) update tally set id = id where id = 0"
                : "insert into account (id, balance) values ('" + account.id()
                        + "', 0) on duplicate key update id = values(id), balance = balance");
        if (dialect == Dialect.POSTGRESQL) {
            assertRefused("has changed no row", "Fenced.reserving", "select 1; " + declined);
        }
        String upsert = "insert into account (id, balance) values ('" + account.id() + "', 0) on ";
        for (String overwrite : dialect == Dialect.POSTGRESQL
                ? List.of("conflict (id) do update set balance = account.balance",
                        "conflict on constraint account_pkey do update set id = excluded.id, balance = excluded.balance")
                : List.of("duplicate key update account.id = account.id",
                        "duplicate key update balance = values(balance) + 7")) {
            assertRefused("has changed no row", "Fenced.reserving", upsert + overwrite);
        }
        commit("Fenced.reserving",
                upsert + (dialect == Dialect.POSTGRESQL ? "conflict (id) do update set" : "duplicate key update")
                        + " balance = account.balance + 1");
        commit("Fenced.reserving", declined, account.update(-6));
        commit("Fenced.reserving", "batch: " + account.update(-5));
        commit("Fenced.onConnection", declined);
        assertThat(account.balance()).isEqualTo(90);
    }

    @Test
    void severalStatementsDoNotHideADeclinedTry() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        assertRefused("has changed no row", "Fenced.reserving",
                "update tally set id = 1 where id = 0; delete from tally where id = 0");
    }

    @Test
    void confirmThatMissesItsReservationIsRepeated() throws Exception {
        String refusal = "has found no row to change";
        String miss = "update account set balance = 0 where id = 'of another tenant'";
        try (Application strict = startStrict("driver.repeatedConfirm=insert into tally values (7)")) {
            String xid = strict.begin();
            strict.scenario(xid, "Fenced.confirming", account.update(5), miss, account.update(5));
            assertThat(strict.commit(xid)).isEqualTo("Committed");
            assertThat(strict.output()).doesNotContain(refusal);

            for (String statement : List.of(miss, "insert into tally select id from tally where id = -1",
                    "select id from account where id = 'of another tenant' for update",
                    dialect == Dialect.POSTGRESQL
                            ? miss
                            : "select coalesce(sum(balance), 0) from account where id = 'absent' for update",
                    dialect == Dialect.POSTGRESQL
                            ? "with fee as (select 1) update tally set id = id where id = 0"
                            : "update account set id = null where id = '" + account.id() + "' /* caught */")) {
                int logged = strict.output().length();
                xid = strict.begin();
                strict.scenario(xid, "Fenced.confirming", account.update(5), statement);
                strict.commit(xid);
                assertThat(strict.output().substring(logged)).contains(refusal);
            }
        }
    }

    @Test
    void phaseTwoThatMayHaveLostItsTryIsRepeated() throws Exception {
        String refusal = "has written nothing";
        try (Application strict = startStrict("holdfast.agent.actionsWithEmptyTry=")) {
            String repeated = strict.begin();
            strict.scenario(repeated, "Fenced.confirming", account.update(5), "select failure");
            strict.commit(repeated);
            assertThat(strict.output()).contains(refusal);
            assertThat(strict.status(repeated)).isNotEqualTo("Committed");

            // Its first attempt shows that the Confirm of this action has no work.
            String first = strict.begin();
            strict.scenario(first, "Fenced.execute", account.update(5));
            assertThat(strict.commit(first)).isEqualTo("Committed");
            Eventually.eventually(() -> assertThat(strict.status(repeated)).isEqualTo("Committed"));

            String declined = strict.begin();
            strict.scenario(declined, "Fenced.confirming", account.update(5) + " and balance < 0");
            strict.rollback(declined);
            assertThat(strict.status(declined)).isEqualTo("Rollbacked");

            int logged = strict.output().length();
            String cancelled = strict.begin();
            strict.scenario(cancelled, "Fenced.execute", account.update(5));
            strict.rollback(cancelled);
            assertThat(strict.output().substring(logged)).contains(refusal);
        }
    }

    @Test
    void tryCannotIgnoreAnUpdateThatHasMissedItsRow() throws Exception {
        String insertion = "insert into allotment (id) values ('" + account.id() + "')";
        try (Application strict = startStrict("holdfast.agent.actionsWithOptionalUpdates=")) {
            String ignored = strict.begin();
            assertThatThrownBy(() -> strict.scenario(ignored, "Fenced.execute", insertion,
                    account.update(-500) + " and balance >= 500"))
                    .hasMessageContaining("a write of account has failed or changed no row");
            assertThat(account.database().column("select id from allotment where id = '" + account.id() + "'"))
                    .isEmpty();

            String created = strict.begin();
            strict.scenario(created, "Fenced.execute",
                    "update allotment set owner = 'x' where id = '" + account.id() + "'",
                    insertion);
            assertThat(strict.commit(created)).isEqualTo("Committed");

            for (String guard : List.of(" and balance >= 500", " and balance = 500")) {
                assertThatThrownBy(() -> strict.scenario(strict.begin(), "Fenced.execute", account.update(-500) + guard,
                        "insert into account values ('" + Database.newId() + "', 500)"))
                        .hasMessageContaining("a write of account has failed or changed no row");
            }
            assertThatThrownBy(() -> strict.scenario(strict.begin(), "Fenced.execute",
                    "delete from voucher where id = 'spent'", account.update(10)))
                    .hasMessageContaining("a write of voucher has failed or changed no row");
            String duplicate = dialect == Dialect.POSTGRESQL
                    ? insertion + " on conflict do nothing"
                    : insertion.replace("insert", "insert ignore");
            assertThatThrownBy(() -> strict.scenario(strict.begin(), "Fenced.execute", account.update(-10), duplicate))
                    .hasMessageContaining("a write of allotment has failed or changed no row");
            String fresh = "('" + Database.newId() + "')";
            String pair = "update account set balance = 0 where id in ('" + account.id() + "', 'closed')";
            for (String partial : List.of(pair, account.update(-1) + " or id = 'closed'",
                    duplicate.replace("values ", "values " + fresh + ", "),
                    dialect == Dialect.POSTGRESQL
                            ? "insert into allotment (id) values " + fresh + "; " + account.update(-500)
                                    + " and balance >= 500"
                            : account.update(-1).replace("update", "update ignore"))) {
                assertThatThrownBy(() -> strict.scenario(strict.begin(), "Fenced.execute", partial))
                        .hasMessageContaining("has failed or changed no row");
            }
            String ensured = strict.begin();
            strict.scenario(ensured, "Fenced.execute", duplicate,
                    "update allotment set owner = 'y' where id = '" + account.id() + "'");
            assertThat(strict.commit(ensured)).isEqualTo("Committed");
            if (dialect == Dialect.POSTGRESQL) {
                assertThatThrownBy(() -> strict.scenario(strict.begin(), "Fenced.execute",
                        "insert into allotment (id) values ('" + Database.newId() + "')",
                        "insert into account values ('" + Database.newId() + "', 0), ('" + account.id()
                                + "', 0) on conflict (id)"
                                + " do update set balance = account.balance - 500 where account.balance >= 500"))
                        .hasMessageContaining("a write of account has failed or changed no row");
            }
        }
    }

    @Test
    void waiverOfAnEmptyConfirmDoesNotCoverTheCancel() throws Exception {
        try (Application strict = startStrict("holdfast.agent.actionsWithEmptyConfirm=fenced",
                "holdfast.agent.actionsWithEmptyTry=")) {
            String xid = strict.begin();
            strict.scenario(xid, "Fenced.execute", account.update(5));

            strict.rollback(xid);

            assertThat(strict.output()).contains("list it in holdfast.agent.actionsWithEmptyCancel");
            assertThat(strict.status(xid)).isNotEqualTo("Rollbacked");
        }
    }

    @Test
    void confirmCannotIgnoreAnUpdateThatHasMissedItsRow() throws Exception {
        try (Application strict = startStrict("holdfast.agent.actionsWithOptionalUpdates=")) {
            String xid = strict.begin();
            strict.scenario(xid, "Fenced.confirming", account.update(5), account.update(-10),
                    "update account set balance = balance + 10 where id = 'closed'");

            strict.commit(xid);

            assertThat(strict.output())
                    .contains("the phase 2 of fenced has succeeded, although a write of account");
            assertThat(strict.status(xid)).isNotEqualTo("Committed");
            assertThat(account.balance()).isEqualTo(105);
        }
    }

    /** Its own application id keeps the retries of one test from the next. */
    private Application startStrict(String... settings) throws Exception {
        List<String> properties = new ArrayList<>(List.of(Application.WITH_AGENT, "driver.mode=none",
                "driver.actions=Fenced", "holdfast.agent.actionsWithEmptyConfirm=",
                "holdfast.agent.actionsWithEmptyCancel="));
        properties.addAll(List.of(settings));
        return new Application(ClientVersion.SELECTED, "strict-" + Database.newId().substring(0, 8), dialect,
                List.of(server), properties.toArray(String[]::new));
    }

    @Test
    void tryCannotWriteWhatItsFenceCannotRollBack() throws Exception {
        assumeTrue(dialect == Dialect.MARIADB);
        account.database().execute("create table if not exists Legacy_Hold (id int) engine MyISAM",
                "create or replace view legacy_holds as select * from Legacy_Hold",
                "create table if not exists hold_request (id int)",
                "create or replace trigger copy_hold after insert on hold_request for each row insert into Legacy_Hold values (1)");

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
    void fenceDoesNotCommitAFailedInnerTransaction() throws Exception {
        assertRefused("would keep its writes", "Fenced.withFallback", account.update(5));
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
            database.execute("create table old_fence " + (dialect == Dialect.MARIADB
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
    void confirmCannotBeginATransactionOfItsOwn() throws Exception {
        try (Application ledger = Deployment.on(dialect).start("ledger", Application.WITH_AGENT, "driver.mode=xa",
                "driver.actions=Fenced")) {
            assertThat(ledger.scenario("", "Fenced.transferInConfirm", account.update(5)))
                    .contains("begins a global transaction, which its fence does not cover");
        }
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void secondLevelCacheCannotAnswerALock() throws Exception {
        String xid = shop.begin();
        assertThat(shop.scenario(xid, "Fenced.mapped", account.id(), "lockCached"))
                .contains("second-level cache would answer");
        shop.rollback(xid);
    }

    @Test
    void secondLevelCacheCannotHideAnUnlockedRead() throws Exception {
        assertThat(shop.scenario("", "Mappings.run", account.id(), "readCachedBalance"))
                .isEqualTo("readCachedBalance=100");
        assertRefused("is read without a lock", "Fenced.mappedStep", account.id(), "readCachedBalance");
    }

    @Test
    void rollbackOfAMyBatisSessionIsNotIgnored() throws Exception {
        assertRefused("has rolled back a MyBatis session", "Fenced.mappedStep", account.id(), "discard");
    }

    @Test
    void isolationLevelCannotChangeAfterTheFenceRow() throws Exception {
        assumeTrue(dialect == Dialect.MARIADB);
        for (String step : List.of("isolation: " + Connection.TRANSACTION_READ_UNCOMMITTED,
                "set session transaction isolation level read committed",
                "set @@session.tx_isolation = 'READ-COMMITTED'")) {
            assertRefused("would not apply to the running", "Fenced.onConnection", step, account.update(5));
        }
    }

    @Test
    void myBatisCachesOnlyWithinATransaction() throws Exception {
        assertRefused("has cached before", "Fenced.merge", account.id(), "addToObject", "addToObject");
        assertRefused("defers a MyBatis batch", "Fenced.merge", account.id(), "addInBatch", "addJdbc");
        commit("Fenced.declared", account.id(), "addToObject lockJdbc addToObject", "PROPAGATION_REQUIRED");
        assertThat(commit("Fenced.merge", account.id(), "distinctIds", "distinctIds")).isEqualTo("true");
        assertThat(commit("Fenced.merge", account.id(), "lockMapper", "addJdbc", "lockMapper")).isEqualTo("110");
    }

    @Test
    void lockCoversOnlyTheTablesThatItOwns() throws Exception {
        assertRefused("allotment is read without a lock", "Fenced.execute", account.select() + " for update",
                "select count(*) from allotment", account.update(5));
        String posting = "insert into posting values ('" + account.id() + "')";
        assertRefused("without the lock of its owner", "Fenced.execute", posting, account.update(5));
        commit("Fenced.execute", account.update(5), posting);
        assertThat(account.balance()).isEqualTo(105);
    }

    @Test
    void missingOwnerCoversNothing() throws Exception {
        String lock = account.select() + " for update";
        String missing = "select balance from account where id = 'missing' for update";
        String posting = "insert into posting values ('" + account.id() + "')";
        assertRefused("has found no row to lock", "Fenced.execute", lock, missing, posting);
        assertRefused("has found no row to lock", "Fenced.execute", missing, lock, posting);
        if (dialect == Dialect.MARIADB) {
            assertRefused("has an aggregate", "Fenced.execute", missing.replace("balance", "max(balance)"), posting);
        }
        commit("Fenced.execute", missing, "insert into account values ('" + Database.newId() + "', 0)", posting);
    }

    @Test
    void lockMustReachTheTable() throws Exception {
        for (String query : List.of("with own as (%s) select balance from own for update", "select (%s) for update",
                "select balance from (%s limit 1) own for update")) {
            assertRefused("is read without a lock", "Fenced.execute", query.formatted(account.select()),
                    account.update(5));
        }
        account.database().execute(
                "create view available as select id, balance - (select count(*) from allotment) as amount from account");
        try {
            Eventually.eventually(() -> assertRefused("is a view", "Fenced.execute",
                    "select amount from available where id = '" + account.id() + "' for update", account.update(0)));
        } finally {
            account.database().execute("drop view available");
        }
    }

    @Test
    void refusalOfAWritingQueryNamesItsRemedy() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        assertRefused("Use a plain INSERT, UPDATE or DELETE", "Fenced.execute",
                "with own as (" + account.update(5) + " returning id) select id from own");
    }

    @Test
    void confirmThatReturnsToASavepointIsRepeated() throws Exception {
        int logged = shop.output().length();
        String xid = shop.begin();
        shop.scenario(xid, "Fenced.confirming", account.update(5), "savepoint optional", account.update(1),
                "rollback to savepoint optional");

        shop.commit(xid);

        assertThat(shop.output().substring(logged)).contains("in phase 2. Throw instead");
    }

    @Test
    void searchDoesNotProtectAWrite() throws Exception {
        String insert = "insert into allotment values ('" + account.id() + "', 'a')";
        String search = "select id from allotment where owner = 'a' for update";
        for (String write : List.of(insert, "update allotment set owner = 'a' where id = ''")) {
            assertRefused("is searched before a write", "Fenced.execute", account.update(5), search, write);
        }
        assertRefused("is searched after an insertion", "Fenced.execute", account.update(5), insert, search);
        commit("Fenced.execute", "select id from allotment where id = '" + account.id() + "' for update", insert);
        commit("Fenced.execute", search, "delete from allotment where owner = 'a'", account.update(5));
        assertThat(account.balance()).isEqualTo(105);
    }

    @Test
    void insertionAfterAMissCannotIgnoreADuplicate() throws Exception {
        account.database().execute("insert into allotment values ('" + account.id() + "', 'a')");
        String miss = "select id from allotment where id = 'absent' for update";
        String row = " into allotment values ('" + account.id() + "', 'b')";
        for (String insertion : dialect == Dialect.POSTGRESQL
                ? List.of("insert" + row + " on conflict do nothing",
                        "insert" + row + " on conflict (id) do update set owner = 'b'")
                : List.of("insert ignore" + row, "replace" + row)) {
            assertRefused("ignores a duplicate", "Fenced.execute", miss, insertion, account.update(5));
        }
        assertRefused("ignores a duplicate", "Fenced.execute", "update allotment set owner = 'b' where id = 'absent'",
                "insert" + row + (dialect == Dialect.POSTGRESQL
                        ? " on conflict (id) do update set owner = excluded.owner"
                        : " on duplicate key update owner = values(owner)")
                        + ", id = concat(length(allotment.id) + 1)");
    }

    @Test
    void tryCannotWriteAnUnloggedTable() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        account.database().execute("create unlogged table if not exists fleeting (id int)");
        assertRefused("is UNLOGGED", "Fenced.execute", account.update(5), "insert into fleeting values (1)");
        account.database().execute("drop table fleeting");
    }

    @Test
    void actionOrStateWritesOnlyWhereOtherThreadsWouldUndoIt() throws Exception {
        for (String mode : List.of("TCC", "SAGA")) {
            assertRefused("only from this thread", "Sessions.routed", mode, "billing", account.update(5));
            assertRefused("only from this thread", "Sessions.routed", mode, "billing", account.update(5),
                    "auto-commit");
        }
        commit("Sessions.routed", "TCC", "orders", account.update(2));
        commit("Sessions.routed", "TCC", "orders", account.update(3), "auto-commit");
        assertThat(account.balance()).isEqualTo(105);
    }

    @Test
    void aspectCannotHideAnIncompleteTry() throws Exception {
        assertRefused("without its Try", "Fenced.advised", "skip", account.id(), "addJdbc");
        assertRefused("failed to flush", "Fenced.advised", "catchCommit", account.id(), "addJdbc failInBatch");

        String xid = shop.begin();
        shop.scenario(xid, "Fenced.advised", "catch", account.id(), "addJdbc");
        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("has thrown");
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void caughtRefusalRollsTheFenceBack() throws Exception {
        assertRefused("is read without a lock", "Fenced.advised", "none", account.id(), "addJdbc readAndCatch");
    }

    @Test
    void methodCannotEndTheTransactionOfItsFence() throws Exception {
        for (String end : List.of("commit", "autoCommit", "plain: commit", "plain: rollback", "start transaction")) {
            assertRefused("ends the local transaction", "Fenced.onConnection", account.update(5), end,
                    account.update(5));
        }
        assertRefused("ends the local transaction", "Fenced.onConnection", "rollback", "autoCommit", account.update(5));
    }

    @Test
    void independentWorkCannotJoinTheFence() throws Exception {
        assertRefused("suspends its global transaction", "Fenced.onConnection", "suspend", account.update(5), "resume");
    }

    @Test
    void taskCannotWriteEvenWithTheXid() throws Exception {
        for (String mode : List.of("AT", "TCC")) {
            assertRefused("or a state has handed it", "Fenced.inBoundTask", mode, account.update(5));
        }
    }

    @Test
    void unrelatedStageDoesNotJoinATry() throws Exception {
        assertRefused("would join another transaction", "Fenced.inSharedStage", account.update(5));
    }

    @Test
    void queryOfAWritingFunctionIsAWrite() throws Exception {
        account.database().execute("create or replace function top_up() returns int " + (dialect == Dialect.POSTGRESQL
                ? "language sql as $$ %s returning 1 $$"
                : "modifies sql data begin %s; return 1; end").formatted(account.update(5)));
        assertRefused("suspends its global transaction", "Fenced.onConnection", "suspend", "select top_up()", "resume");
        assertRefused("or a state has handed it", "Fenced.inBoundTask", "TCC", "select top_up()");
        assertRefused("has changed no row", "Fenced.reserving", "select top_up()",
                account.update(-500) + " and balance >= 500");
        commit("Fenced.reserving", "select top_up()");
        assertThat(account.balance()).isEqualTo(105);
    }

    @Test
    void callOfATryNeedsTheXid() throws Exception {
        AtomicInteger received = new AtomicInteger();
        HttpServer service = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/",
                exchange -> {
                    try (exchange) {
                        received.incrementAndGet();
                        exchange.sendResponseHeaders(204, -1);
                    }
                });
        service.start();
        try {
            String url = "http://127.0.0.1:" + service.getAddress().getPort();
            assertRefused("no TX_XID header", "Fenced.post", url, "plain");
            assertRefused("no TX_XID header", "Fenced.post", url, "task");
            assertThat(received).hasValue(0);

            commit("Fenced.post", url, "header");
            commit("Fenced.post", url, "suspended");
            assertThat(received).hasValue(4);
        } finally {
            service.stop(0);
        }
    }

    @Test
    void implicitCommitIsRefused() throws Exception {
        assumeTrue(dialect == Dialect.MARIADB);
        account.database().execute("create or replace procedure credit() " + account.update(5),
                "create or replace procedure checkpoint() commit");
        for (String step : List.of("call checkpoint()", "call: {call checkpoint()}",
                "create table if not exists allotment (id int)", "lock tables account write", "reset query cache")) {
            assertRefused("may commit its fence", "Fenced.onConnection", account.update(5), step);
        }
        assertRefused("ends the local transaction", "Fenced.onConnection", account.update(5), "set `autocommit` = 1");
        commit("Fenced.onConnection", "call orders.credit()", "call: {call credit()}");
        assertThat(account.balance()).isEqualTo(110);
    }

    @Test
    void listedProcedureCannotHaveATransactionOfItsOwn() throws Exception {
        assumeTrue(dialect == Dialect.MARIADB);
        account.database().execute("create or replace procedure post() call book()",
                "create or replace procedure book() begin start transaction; " + account.update(5) + "; commit; end");

        assertRefused("begins or ends a transaction", "Fenced.onConnection", "call post()");
    }

    /** A deadlock has the same effect as this rollback. */
    @Test
    void procedureCannotContinueInANewTransaction() throws Exception {
        assumeTrue(dialect == Dialect.MARIADB);
        account.database()
                .execute("create or replace procedure restart() begin execute immediate 'rollback'; "
                        + account.update(5) + "; end");

        assertRefused("has ended within a procedure", "Fenced.onConnection", "call restart()");
        assertThat(account.balance()).isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource({"retry, true", "fallback, false", "skip, true"})
    void confirmBehindAnAspectTakesEffectOnce(String aspect, String proxiesClass) throws Exception {
        try (Application ledger = Deployment.on(dialect).start("resilient", Application.WITH_AGENT,
                "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED")) {
            String xid = ledger.begin();
            ledger.scenario(xid, "Resilient.run", aspect, proxiesClass, account.update(1));
            ledger.commit(xid);
            Eventually.eventually(() -> assertThat(ledger.status(xid)).isEqualTo("Committed"));
        }
        assertThat(account.balance()).isEqualTo(103);
    }
}
