package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The agent's checks of connections, their proxies and their sessions. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class SeataAgentConnectionIT extends SessionFixture {

    SeataAgentConnectionIT(Dialect dialect) throws Exception {
        super(dialect);
    }

    @Test
    void correctUsageCommits() throws Exception {
        assertCommits(lock, write, "unwrap", account.select());
        assertCommits("begin", account.select(), "rollback", write, lock, "commit", write, "autoCommit");
        assertCommits("begin", write, "unbind", account.select(), "resume", "commit");
        assertCommits("begin", "suspend", write, "commit", "resume", write, "commit");
        assertThat(run("", "begin", write, "unwrap", write, "commit")).isEmpty();
        assertThat(shop.scenario("", "Sessions.locked", "begin", lock, write, "commit")).isEmpty();
        assertThat(account.balance()).isEqualTo(109);
    }

    @Test
    void wrapperBelowTheProxyCannotDeferTheEnd() throws Exception {
        try (Application deferring = deployment.start("deferring", Application.WITH_AGENT, "driver.mode=none")) {
            for (List<String> steps : List.of(List.of(write, "commit"), List.of(write, "rollback"),
                    List.of(write, "rollback", write, "commit"), List.of(write))) {
                String xid = shop.begin();
                assertThat(deferring.scenario(xid, "DeferredTransactions.run", steps.toArray(String[]::new)))
                        .contains("has ignored the end of a local transaction");
                assertThat(account.balance()).isEqualTo(100);
                shop.rollback(xid);
            }
        }
    }

    @Test
    void poolCanCacheStatements() throws Exception {
        deployment.orders.execute("create table promotion (id int primary key, code int unique)");
        try (Application caching = deployment.start("caching", Application.WITH_AGENT, "driver.mode=at",
                "driver.cachesStatements=true", "holdfast.agent.unlockedTables=")) {
            String xid = caching.begin();
            for (int id = 1; id <= 3; id++) {
                assertThat(caching.scenario(xid, "Sessions.proxied",
                        "bound: insert into promotion (id, code) values (?, ?) | " + id + "," + id,
                        "bound: update promotion set code = ? where id = ? | " + -id + "," + id)).isEmpty();
            }
            assertThat(deployment.orders.column("select code from promotion order by id")).containsExactly("-1", "-2",
                    "-3");

            assertThat(caching.rollback(xid)).isEqualTo("Rollbacked");
            assertThat(deployment.orders.column("select id from promotion")).isEmpty();
        }
    }

    @Test
    void writesAndLocksPastTheProxyAreRefused() {
        for (String step : List.of(write, lock, "plain: " + write, "large: " + write, "batch: " + write,
                "updateRow: " + account.select().replace("balance", "*"))) {
            assertRefused(BYPASS, "unwrap", step);
        }
        if (dialect == Dialect.POSTGRESQL) {
            assertRefused(BYPASS, "copy: copied\t1");
            assertRefused(BYPASS, "unwrap", "call: " + write);
        }
        assertThat(shop.scenario("", "Sessions.locked", "unwrap", write)).contains(BYPASS);
        assertRefused("Do not mix AT and XA", "mode: XA", write);
    }

    @Test
    void unproxiedPoolInitializesReadsAndWritesOnlyUnmanagedTables() throws Exception {
        String xid = shop.begin();
        assertThat(shop.scenario(xid, "Sessions.unproxied", "begin", account.select(),
                "insert into unmanaged values (1)", "commit")).isEmpty();
        assertThat(shop.scenario(xid, "Sessions.unproxied", write)).contains("a write of account");
        assertVetoed(xid, BYPASS);
        assertThat(deployment.orders.column("select id from unmanaged")).containsExactly("1");
    }

    @Test
    void laterXaBranchCannotMissTheWritesOfAnEarlierOne() throws Exception {
        assumeTrue(ClientVersion.SELECTED.isAtLeast("1.5"));
        try (Server tolerant = Server.launch("seata.acceptedRisks: [xa-visibility]");
                Application bank = new Application(ClientVersion.SELECTED, "xa-branches", dialect, List.of(tolerant),
                        Application.WITH_AGENT, "driver.mode=xa")) {
            for (String later : List.of("select count(*) from account", "delete from account where id = 'ID'",
                    "delete from account where balance = -7")) {
                if (dialect.hasInnoDb() && later.contains("ID")) {
                    // It would wait for the lock of the prepared row.
                    continue;
                }
                String id = Database.newId();
                String xid = bank.begin();
                bank.scenario(xid, "Sessions.proxied", "insert into account (id, balance) values ('" + id + "', -7)");
                bank.scenario(xid, "Sessions.proxied", "begin", later.replace("ID", id), "commit");
                assertThatThrownBy(() -> bank.commit(xid)).hasMessageContaining("an earlier XA branch");
            }

            Account other = deployment.orders.newAccount();
            String transfer = bank.begin(account.addWithXa(-5), other.addWithXa(5));
            assertThat(bank.commit(transfer)).isEqualTo("Committed");
            assertThat(List.of(account.balance(), other.balance())).containsExactly(95, 105);
        }
    }

    @Test
    void viewCannotHideTheWritesOfAnEarlierXaBranch() throws Exception {
        assumeTrue(ClientVersion.SELECTED.isAtLeast("1.5") && dialect == Dialect.POSTGRESQL);
        deployment.orders.execute("create table booking (amount int)", "create view booked as select * from booking",
                "create function total() returns bigint stable language sql as 'select sum(amount) from booking'",
                "create function book() returns int language sql as 'insert into booking values (1) returning 1'");
        try (Server tolerant = Server.launch("seata.acceptedRisks: [xa-visibility]");
                Application bank = new Application(ClientVersion.SELECTED, "xa-views", dialect, List.of(tolerant),
                        Application.WITH_AGENT, "driver.mode=xa")) {
            for (String earlier : List.of("insert into booking values (1)", "insert into booked values (1)",
                    "select book()")) {
                for (String later : List.of("select * from booking", "select * from booked", "select total()")) {
                    String xid = bank.begin();
                    assertThat(bank.scenario(xid, "Sessions.proxied", earlier)).isEmpty();
                    bank.scenario(xid, "Sessions.proxied", later);
                    assertThatThrownBy(() -> bank.commit(xid), "%s; %s", earlier, later)
                            .hasMessageContaining("an earlier XA branch");
                }
            }

            String bypassing = bank.begin();
            bank.scenario(bypassing, "Sessions.proxied", "insert into booking values (1)");
            assertThat(bank.scenario(bypassing, "Sessions.unproxied", "select * from booked"))
                    .contains("could miss the writes");
            bank.rollback(bypassing);

            String inserting = bank.begin();
            bank.scenario(inserting, "Sessions.proxied", "select book()");
            bank.scenario(inserting, "Sessions.proxied", "select book()");
            assertThat(bank.commit(inserting)).isEqualTo("Committed");
            assertThat(deployment.orders.column("select total()")).containsExactly("2");
        }
    }

    @Test
    void xaRefusesWorkPastItsProxy() throws Exception {
        try (Application bank = deployment.start("xa-sessions", Application.WITH_AGENT, "driver.mode=xa")) {
            String xid = bank.begin();
            assertThat(bank.scenario("", "Sessions.proxied", "bind: " + xid, write))
                    .contains("bypasses Seata's XA proxy");
            assertThatThrownBy(() -> bank.commit(xid)).hasMessageContaining("cannot commit");
            String reader = bank.begin();
            assertThat(bank.scenario(reader, "Sessions.unproxied", account.select())).isEmpty();
            bank.join(reader, account.addWithXa(1));
            assertThat(bank.scenario(reader, "Sessions.unproxied", account.select())).contains("could miss the writes");
            assertThatThrownBy(() -> bank.commit(reader)).hasMessageContaining("cannot commit");

            String caller = bank.begin(deployment.orders.newAccount().addWithXa(1));
            assertThat(bank.scenario("", "Provider.callWithHeader", "Holdfast-Seata-Xid", caller, account.select()))
                    .contains("could miss the writes");
            assertThatThrownBy(() -> bank.commit(caller)).hasMessageContaining("cannot commit");

            bank.transactional(account.addWithXa(5));
            eventually(() -> assertThat(account.balance()).isEqualTo(105));
        }
    }

    @Test
    void callableStatementIsRefused() {
        assertRefused("has no CallableStatement", "call: " + write);
    }

    @Test
    void actionsAndAtBranchesShareOnlyListedTables() throws Exception {
        assertCommits(write, account.update(-1), "insert into mutual (id) values (1)");
        assertCommits("mode: TCC", account.select(), "insert into mutual values (2)",
                "insert into reserved values (1)");
        assertThat(errorsOfConfirm(write)).contains("orders.account is used both");
        assertRefused("orders.account is used both", "mode: TCC", write);
        assertRefused("orders.account is used both", "mode: SAGA", lock);
        assertRefused("orders.reserved is used both", "delete from reserved where id = 1");
        assertThat(deployment.orders.column("select id from reserved")).containsExactly("1");
        assertThat(deployment.orders.column("select id from mutual")).hasSize(2);
    }

    @Test
    void transactionDoesNotInheritTheModeOfAnAction() throws Exception {
        for (String mode : List.of("TCC", "SAGA")) {
            assertThatThrownBy(() -> run(shop.begin(), "mode: " + mode, "suspend", "globalBegin", write))
                    .hasMessageContaining("inherits its mode");
        }
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void actionCannotUseTheRowCount() throws Exception {
        assertRefused("can describe a query", "mode: TCC", "select row_count()");
        assertThat(errorsOfConfirm("select row_count()")).contains("Holdfast agent: ROW_COUNT()");
        assertRefused("can describe a query", "mode: TCC", "insert into reserved values (row_count())");
    }

    @Test
    void actionNeedsDurableCommits() {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        eventually(() -> assertThat(run(shop.begin(), "mode: TCC", "begin", "set local synchronous_commit = off",
                "delete from reserved where id = 0", "rollback"))
                .contains("acceptNonDurableCommits"));
    }

    @Test
    void vetoOfTheLaunchingProcessStopsTheCommitOfAnother() throws Exception {
        String xid = shop.begin(account.add(1));
        shop.scenario(xid, "Sessions.rollbackOnly");

        try (RawClient other = RawClient.java(deployment.server, "other")) {
            other.call(Requests.commit(xid));
        }
        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    @Test
    void xaBranchDoesNotContinueOnANewSession() throws Exception {
        assumeTrue(dialect.hasInnoDb() && ClientVersion.SELECTED.isAtLeast("1.5"));
        try (Application reconnecting = deployment.start("reconnecting", Application.WITH_AGENT, "driver.mode=xa",
                "driver.url=" + dialect.driverUrl() + "&autoReconnect=true")) {
            String xid = reconnecting.begin();
            assertThat(reconnecting.scenario(xid, "Sessions.proxied", "begin", write, "killSession", write,
                    write, "commit"))
                    .contains("has lost the session");
            assertThatThrownBy(() -> reconnecting.commit(xid)).hasMessageContaining("has lost the session");
            assertThat(account.balance()).isEqualTo(100);
        }
    }

    @Test
    void globalLockDoesNotContinueOnANewSession() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        try (Application reconnecting = deployment.start("reconnecting-lock", Application.WITH_AGENT, "driver.mode=at",
                "driver.url=" + dialect.driverUrl() + "&autoReconnect=true")) {
            assertThatThrownBy(() -> reconnecting.scenario("", "Sessions.locked", "begin", write, "killSession", write,
                    write, "commit")).hasMessageContaining("a @GlobalLock method is incomplete");

            assertThat(account.balance()).isEqualTo(100);
        }
    }

    @Test
    void driverMayChangeItsSessionBetweenBranches() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        // Two names of one server, between which the driver chooses after each commit.
        String url = dialect.driverUrl().replaceFirst("//[^:/]+(:\\d+)", "loadbalance://127.0.0.1$1,localhost$1");
        try (Application balanced = deployment.start("balanced", Application.WITH_AGENT, "driver.mode=at",
                "driver.url=" + url)) {
            String xid = balanced.begin();
            assertThat(
                    balanced.scenario(xid, "Sessions.proxied", Collections.nCopies(20, write).toArray(String[]::new)))
                    .isEmpty();
            assertThat(balanced.commit(xid)).isEqualTo("Committed");
            assertThat(account.balance()).isEqualTo(120);
        }
    }

    @Test
    void lockingReadKeepsItsLockAlthoughAllTablesAreUnlocked() {
        String reader = shop.begin();
        assertThat(shop.scenario(reader, "Sessions.proxied", lock)).isEmpty();

        String rival = shop.begin();
        assertThat(shop.scenario(rival, "Sessions.proxied", write)).containsIgnoringCase("lock");
        shop.rollback(rival);

        assertThat(shop.commit(reader)).isEqualTo("Committed");
        assertRefused("with row locks or AT writes was rolled back", "begin", lock, "rollback");
    }

    @Test
    void classThatCannotLoadDoesNotDisableTheProcess() {
        assertThat(shop.scenario("", "Provider.probe")).isEqualTo("false");
        assertCommits(write);
    }

    @Test
    void branchKeepsTheRowsOfItsLockingReadsLocked() throws Exception {
        String holder = shop.begin();
        assertThat(run(holder, "begin", lock, deployment.orders.newAccount().update(1), "commit")).isEmpty();
        assertThat(run(shop.begin(), write)).isNotEmpty();

        shop.rollback(holder);
        assertCommits(write);
        assertThat(account.balance()).isEqualTo(101);
    }

    /** The unchanged row of the before image and the changed row that it lacks give equal counts. */
    @Test
    void countOfChangedRowsIsRecognizedInThePropertiesOfAPool() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        Database orders = deployment.orders;
        orders.execute("create table task (id int primary key, owner int, done int)",
                "insert into task values (1, 1, 0), (5, 7, 1)");
        try (Application counting = deployment.start("counting", Application.WITH_AGENT, "driver.mode=at",
                "driver.countsAffectedRows=true");
                Connection rival = DriverManager.getConnection(orders.url());
                Statement statement = rival.createStatement()) {
            rival.setAutoCommit(false);
            statement.execute("select id from task where id = 5 for update");
            CompletableFuture<String> update = CompletableFuture.supplyAsync(() -> counting.scenario(counting.begin(),
                    "Sessions.proxied", "set transaction isolation level read committed", "begin",
                    "update task set done = 1 where owner = 7", "commit"));
            eventually(() -> assertThat(orders.column("select time from information_schema.processlist"
                    + " where time > 0 and info like 'select%from task%for update'")).isNotEmpty());
            statement.execute("update task set owner = 7 where id = 1");
            rival.commit();

            assertThat(update.join()).contains("rows of the undo log may be others");
            assertThat(orders.column("select done from task where id = 1")).containsExactly("0");
        }
    }

    @Test
    void writesDoNotFixTheSnapshot() throws Exception {
        deployment.orders.execute("create table unused (id int primary key)", "insert into unused values (1)");
        String insert = "insert into unused (id) values (2)";
        assertCommits("begin", insert, deployment.orders.newAccount().update(1), "suspend", "elsewhere: " + write,
                "resume",
                "exists: " + account.select() + " and balance = 101", "commit");
    }

    @Test
    void largeWritesDoNotFixTheSnapshot() throws Exception {
        deployment.orders.execute("create table bulk_line (id int primary key, amount int)");
        String insert = IntStream.rangeClosed(1, 1_001).mapToObj(id -> "(" + id + ", 0)")
                .collect(Collectors.joining(", ", "insert into bulk_line (id, amount) values ", ""));
        assertCommits("begin", insert, "update bulk_line set amount = 1 where id > 0", "suspend", "elsewhere: " + write,
                "resume",
                "exists: " + account.select() + " and balance = 101", "commit");

        assertThat(
                shop.rollback(shop.begin(Step.at(deployment.orders, "update bulk_line set amount = 2 where id > 0"))))
                .isEqualTo("Rollbacked");
        assertThat(deployment.orders.column("select sum(amount) from bulk_line")).containsExactly("1001");
    }
}
