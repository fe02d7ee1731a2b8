package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** XA branches under the agent, with HikariCP for {@code orders} and Druid for {@code billing}. */
@Tag("nightly")
@ParameterizedClass
@MethodSource("databases")
class SeataAgentXaIT {

    private static final Map<Stack, Application> BANKS = new HashMap<>();

    private static Server server;

    private final Dialect dialect;
    private final String name;
    private final Database database;
    private final Application bank;
    private final Account account;
    private final String add;
    private final String xid;

    /** @param hasMariaDbDriver whether that replaces Connector/J */
    record Stack(Dialect dialect, boolean hasMariaDbDriver) {

        Application start() throws Exception {
            String[] properties = hasMariaDbDriver
                    ? new String[]{Application.WITH_AGENT, Application.withMariaDbDriver(),
                            "driver.url=" + dialect.database("DATABASE").url()}
                    : new String[]{Application.WITH_AGENT};
            return new Application(ClientVersion.SELECTED, "bank-" + dialect + "-" + hasMariaDbDriver, dialect,
                    List.of(server), properties);
        }
    }

    SeataAgentXaIT(Stack stack, String name) throws Exception {
        dialect = stack.dialect();
        this.name = name;
        database = dialect.database(name);
        database.execute("create or replace view xa_view as select * from account");
        Application running = BANKS.get(stack);
        bank = running == null ? stack.start() : running;
        BANKS.put(stack, bank);
        bank.scenario("", "XaScripts.use", name);
        account = database.newAccount();
        add = account.update(1);
        xid = bank.begin();
    }

    static Stream<Arguments> databases() {
        // Older clients have no dialect for MariaDB's driver.
        return Dialect.selected()
                .flatMap(each -> each == Dialect.MARIADB && ClientVersion.SELECTED.isAtLeast("2.0")
                        ? Stream.of(new Stack(each, false), new Stack(each, true))
                        : Stream.of(new Stack(each, false)))
                .flatMap(each -> Stream.of("orders", "billing").map(name -> Arguments.of(each, name)));
    }

    @BeforeAll
    static void start() throws Exception {
        // The confirmation of each rollback would take three seconds.
        server = Server.launch("seata.acceptedRisks: [tcc-mode, unsynced-xa-rollbacks"
                + (ClientVersion.SELECTED.isAtLeast("1.5") ? "]" : ", legacy-xa, xa-mysql-urls]"));
    }

    @AfterAll
    static void stop() {
        BANKS.values().forEach(Application::close);
        server.close();
    }

    @AfterEach
    void nextUserOfThePoolKeepsItsWrite() throws Exception {
        eventually(() -> assertThat(dialect.preparedTransactions()).isEmpty());
        int before = account.balance();
        assertThat(bank.scenario("", "XaScripts.run", "open", account.update(1000), "close")).isEmpty();
        assertThat(account.balance()).isEqualTo(before + 1000);
    }

    private String run(String... steps) {
        return bank.scenario(xid, "XaScripts.run", steps);
    }

    private void assertCommits(int balance) throws Exception {
        assertThat(bank.commit(xid)).isEqualTo("Committed");
        assertThat(account.balance()).isEqualTo(balance);
    }

    private void assertVetoed(String reason) throws Exception {
        assertThatThrownBy(() -> bank.commit(xid)).hasMessageContaining(reason);
        assertRolledBack();
    }

    private void assertRolledBack() throws Exception {
        eventually(() -> assertThat(bank.status(xid)).isIn("Rollbacked", "Finished"));
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void caughtLockTimeoutPreventsTheCommit() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        Account other = database.newAccount();
        try (Connection rival = DriverManager.getConnection(database.url());
                Statement statement = rival.createStatement()) {
            rival.setAutoCommit(false);
            statement.execute(other.update(1));
            assertThat(run("open", "begin", add, other.select() + " for update nowait", "commit", "close"))
                    .containsAnyOf("Lock wait timeout", "NOWAIT is set");
        }
        assertVetoed("has left a part of an XA branch undone");
    }

    @Test
    void caughtStatementTimeoutPreventsTheCommit() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        assertThat(run("open", "begin", add, "timeOut", "commit", "close")).containsAnyOf("due to timeout",
                "max_statement_time exceeded");
        assertVetoed("has left a part of an XA branch undone");
    }

    @Test
    void ordinaryUserNeedsAServerThatKeepsPreparedBranchesAttached() throws Exception {
        assumeTrue(dialect == Dialect.MYSQL);
        database.execute("create user if not exists teller identified by 'secret'",
                "grant all on " + name + ".* to teller");
        try (Application teller = startTeller()) {
            assertThat(teller.scenario(xid, "XaScripts.run", "open", add, "close"))
                    .contains("SET PERSIST xa_detach_on_prepare");
            assertVetoed("not confirmed the commit");
        }

        database.execute("set global xa_detach_on_prepare = off");
        try (Application teller = startTeller()) {
            String next = teller.begin();
            assertThat(teller.scenario(next, "XaScripts.run", "open", add, "close")).isEmpty();
            assertThat(teller.commit(next)).isEqualTo("Committed");
            assertThat(account.balance()).isEqualTo(101);
        } finally {
            database.execute("set global xa_detach_on_prepare = on");
        }
    }

    private Application startTeller() throws Exception {
        Application teller = new Application(ClientVersion.SELECTED, "teller", dialect, List.of(server),
                Application.WITH_AGENT,
                "driver.url=" + dialect.driverUrl().replace("user=root", "user=teller&password=secret"));
        teller.scenario("", "XaScripts.use", name);
        return teller;
    }

    @Test
    void localCommitPrepares() throws Exception {
        assertThat(run("open", "begin", add, "select '; commit'", "commit")).isEmpty();
        assertThat(dialect.preparedTransactions()).hasSize(1);
        assertThat(run("close")).isEmpty();
        assertCommits(101);
        assertThat(server.output()).doesNotContain(xid + ":late:");
    }

    @Test
    void autoCommitStatementsShareABranch() throws Exception {
        assertThat(run("open", add, add, "close")).isEmpty();
        bank.rollback(xid);
        assertRolledBack();
    }

    @Test
    void localRollbackAfterAnAutoCommitStatementVetoes() throws Exception {
        assertThat(run("open", account.select(), "begin", add, "rollback")).isEmpty();
        assertThat(run(add, "close")).contains("was rolled back");
        assertVetoed("was rolled back");
    }

    @Test
    void closeWithoutCommitVetoes() throws Exception {
        assertThat(run("open", "begin", add, "close")).contains("Call commit() first");
        assertVetoed("Call commit() first");
    }

    @Test
    void writeAfterTheLocalCommitIsRefused() throws Exception {
        Account other = database.newAccount();
        assertThat(run("open", "begin", add, "commit", other.update(1), "close")).contains("Holdfast agent");
        assertVetoed("XA");
        assertThat(other.balance()).isEqualTo(100);
    }

    @Test
    void connectionServesOnlyItsTransaction() throws Exception {
        run("open", "begin", add);
        assertThat(bank.scenario(bank.begin(), "XaScripts.run", add, "commit", "close")).contains("outside the global");
        assertVetoed("outside the global");
    }

    @Test
    void actionAfterABranchIsRefused() throws Exception {
        run("open", add, "close");
        try (RawClient other = RawClient.java(server, "other")) {
            assertThat(other.call(Requests.branch(xid, Requests.TCC, "pay", "")).isSuccess()).isFalse();
        }
        bank.rollback(xid);
        assertRolledBack();
    }

    @Test
    void rollbackFailsARunningBranch() throws Exception {
        run("open", "begin", add);
        try (RawClient launcher = RawClient.java(server, "launcher")) {
            launcher.send(Requests.rollback(xid));
            eventually(() -> assertThat(run(add)).contains("while its XA branch was running"));
        }
        assertThat(run(add, "commit", "close")).hasLineCount(2);
        assertRolledBack();
    }

    @Test
    void commitWaitsForARunningBranch() throws Exception {
        run("open", "begin", add);
        try (RawClient launcher = RawClient.java(server, "launcher")) {
            launcher.send(Requests.commit(xid));
            eventually(
                    () -> assertThat(server.get("transactions/" + xid).toString()).containsIgnoringCase("retryable"));
        }
        assertThat(account.balance()).isEqualTo(100);
        assertThat(run(add, "commit", "close")).isEmpty();
        eventually(() -> assertThat(account.balance()).isEqualTo(102));
    }

    @Test
    void launcherCommitsBeforeItCloses() throws Exception {
        // PostgreSQL would need a second connection for phase 2.
        assumeTrue(dialect.hasInnoDb());
        run("open", add, add);
        assertCommits(102);
        assertThat(run("close")).isEmpty();
    }

    @Test
    void launcherCannotCommitHalfALocalTransaction() throws Exception {
        run("open", "begin", add);
        CompletableFuture<String> commit = CompletableFuture.supplyAsync(() -> bank.commit(xid));
        eventually(() -> assertThat(bank.status(xid)).isNotEqualTo("Begin"));
        run("close");
        assertThatThrownBy(commit::join).hasMessageContaining("End its local transaction first");
        assertRolledBack();
    }

    @Test
    void launcherRollsBackBeforeItCloses() throws Exception {
        run("open", "begin", add);
        CompletableFuture<String> rollback = CompletableFuture.supplyAsync(() -> bank.rollback(xid));
        eventually(() -> assertThat(bank.status(xid)).isNotEqualTo("Begin"));
        assertThat(run(add, "commit", "close")).hasLineCount(2);
        rollback.join();
        assertRolledBack();
    }

    @Test
    void reclaimedConnectionIsAborted() throws Exception {
        assertThat(run("open", "begin", add, "reclaim", "commit", "close")).contains("could not be prepared");
        assertVetoed("could not be prepared");
    }

    @Test
    void caughtErrorLosesNoWrite() throws Exception {
        run("open", "begin", add, "select missing from account", "commit", "close");
        assertVetoed("has left a part of an XA branch undone");
    }

    @Test
    void failedPrepareVetoes() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        database.execute("create table xa_deferred (id int unique deferrable initially deferred)");
        assertThat(run("open", add, "insert into xa_deferred values (1), (1)", "close"))
                .contains("could not be prepared");
        assertVetoed("could not be prepared");
    }

    @Test
    void sqlCannotCommitTheBranch() throws Exception {
        assertThat(run("open", "begin", add, "create table xa_created (id int)", "/* now */ COMMIT", "commit", "close"))
                .isNotEmpty();
        bank.rollback(xid);
        assertRolledBack();
        assertThat(database.column("select 1 from information_schema.tables where table_name = 'xa_created'"))
                .isEmpty();
    }

    @Test
    void caughtRollbackStatementVetoes() throws Exception {
        assertThat(run("open", "begin", add, "ROLLBACK WORK", "commit", "close")).isNotEmpty();
        assertVetoed("would end the transaction");
    }

    @Test
    void unwrappedConnectionCannotCommitTheBranch() throws Exception {
        assertThat(run("open", "begin", add, "commitUnwrapped", "rollback", "close")).isNotEmpty();
        assertVetoed("XA branch");
    }

    @Test
    void unwrappedConnectionCannotTurnOffAutoCommit() throws Exception {
        assertThat(run("open", "begin", add, "beginUnwrapped", "commit", "close")).contains("unwrapped connection");
        assertVetoed("unwrapped connection");
    }

    @Test
    void connectionWithoutAutoCommitDoesNotReturnToItsPool() throws Exception {
        assertThat(run("open", "beginUnwrapped", "close")).isEmpty();
        assertCommits(100);
    }

    @Test
    void unknownDriverIsNamedAndLeaksNoConnection() throws Exception {
        assertThat(run("openUnknownDriver")).contains("cannot open an XA connection with");
        assertVetoed("cannot open an XA connection with");
    }

    @Test
    void unloggedTableIsRefused() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        database.execute("create unlogged table xa_unlogged (id int)");
        assertThat(run("open", "begin", add, "insert into xa_unlogged values (1)", "commit", "close"))
                .contains("is UNLOGGED");
        assertVetoed("is UNLOGGED");
        database.execute("drop table xa_unlogged");
    }

    @Test
    void serializableIsRefusedWhereThePrepareReleasesItsLocks() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        run("open", "serializable", "begin", add, "commit", "repeatableRead", "close");
        assertVetoed("could not be prepared");
    }

    @Test
    void unwrappedStatementCannotCommitTheBranch() throws Exception {
        run("open", "begin", add, "sqlCommitUnwrapped", "rollback", "close");
        assertVetoed("could end an XA branch");
    }

    @Test
    void rejectedRollbackOfTheUnwrappedConnectionVetoes() throws Exception {
        assertThat(run("open", "begin", add, "rollbackUnwrapped", add, "commit", "close")).isNotEmpty();

        assertVetoed("XA branch");
    }

    @Test
    void rejectedSavepointVetoes() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        assertThat(run("open", "begin", add, "setSavepoint", "commit", "close")).isNotEmpty();

        assertVetoed("has rejected setSavepoint");
    }

    @Test
    void lateIsolationLevelIsRefused() throws Exception {
        run("open", add, "serializable", "close");
        assertVetoed("isolation level");
    }

    @Test
    void engineWithoutTransactionsIsRefused() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        database.execute("drop table if exists xa_direct", "create table xa_direct (id int) engine = MyISAM");
        run("open", add, "insert into `xa_direct` values (1)", "close");
        assertVetoed("engine MyISAM");
        assertThat(database.column("select id from xa_direct")).isEmpty();
    }

    @Test
    void indirectWriteWithoutTransactionsIsRefused() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        database.execute("drop table if exists xa_indirect, xa_source",
                "create table xa_indirect (id int) engine = "
                        + (dialect == Dialect.MARIADB && name.equals("billing") ? "Aria" : "MyISAM"),
                "create table xa_source (id int)",
                "create trigger xa_copy after insert on xa_source for each row insert into xa_indirect values (1)");
        run("open", add, "insert into xa_source values (1)", "close");
        assertVetoed("xa_indirect has the engine");
        assertThat(database.column("select id from xa_indirect")).isEmpty();
    }

    @Test
    void writeAfterAChangeOfTheEngineIsReported() throws Exception {
        assumeTrue(dialect == Dialect.MARIADB, "MySQL rejects this write");
        database.execute("drop table if exists xa_converted", "create table xa_converted (id int)");
        String earlier = bank.begin();
        assertThat(bank.scenario(earlier, "XaScripts.run", "open", "insert into xa_converted values (1)", "close"))
                .isEmpty();
        assertThat(bank.commit(earlier)).isEqualTo("Committed");
        database.execute("alter table xa_converted engine = MyISAM");
        run("open", add, "insert into xa_converted values (2)", "close");
        assertVetoed("whose writes remain");
    }

    @Test
    void sharedLockIsRefused() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        run("open", add, account.select() + " lock in share mode", "close");
        assertVetoed("Use FOR UPDATE");
    }

    @Test
    void storedFunctionIsAccepted() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        database.execute("drop function if exists xa_one",
                "create function xa_one() returns int deterministic return 1");
        assertThat(run("open", "begin", add, "select xa_one(), convert_tz(now(), 'UTC', 'CET')", "commit", "close"))
                .isEmpty();
        assertCommits(101);
    }

    @Test
    void readOnlyTransactionHasOneSnapshot() throws Exception {
        assertThat(bank.scenario(xid, "XaScripts.readOnly", database.name(), account.select(), add))
                .isEqualTo("[100, 100]");
        assertCommits(101);
    }

    @Test
    void functionCannotWriteInAReadOnlyBranch() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        database.execute(
                "create or replace function xa_take() returns int language sql as $$ " + add + " returning 1 $$");
        assertThat(run("open", "setReadOnly", "begin", "select xa_take()", "commit", "close"))
                .contains("read-only transaction");
        assertVetoed("has left a part of an XA branch undone");
    }

    @ParameterizedTest
    @ValueSource(strings = {"set local role xa_tenant", "select set_config('role', 'xa_tenant', true)"})
    void branchWithALocalRoleBelongsToThePool(String switchRole) throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        database.execute("do $$ begin create role xa_tenant; exception when duplicate_object then null; end $$",
                "grant all on account to xa_tenant");

        assertThat(run("open", "begin", switchRole, add, "commit", "close")).isEmpty();

        assertThat(database.column("select owner from pg_prepared_xacts")).isNotEmpty().doesNotContain("xa_tenant");
        assertCommits(101);
    }

    @Test
    void statementsApplyTheirLimits() throws Exception {
        assertThat(bank.scenario(xid, "XaScripts.limits")).isEqualTo("[true, abc]");
        assertCommits(100);
    }

    @Test
    void queryWithinAWriteNeedsAnExclusiveLock() throws Exception {
        assumeTrue(dialect == Dialect.MARIADB, "MySQL rejects a query of the written table");
        String conditional = add + " and exists (" + database.newAccount().select();

        assertThat(run("open", conditional + " for update)")).isEmpty();
        run(conditional + ")", "close");
        assertVetoed("in each query block");
    }

    @Test
    void combinedTransactionsAreRefused() throws Exception {
        assumeTrue(ClientVersion.SELECTED.isAtLeast("2.6"));
        assertThatThrownBy(() -> bank.scenario(xid, "XaScripts.combined", "open", add, "close"))
                .hasMessageContaining("Use @Transactional");
        assertVetoed("@CombineTransactional");
    }

    /** {@link #nextUserOfThePoolKeepsItsWrite} fails if the session stays in the other schema. */
    @Test
    void sessionThatHasLostItsResetIsNotReused() throws Exception {
        String reset = dialect.hasInnoDb() ? "use " + database.name() : "set search_path = public";

        run("open", dialect.hasInnoDb() ? "use information_schema" : "otherSchema", "select missing", reset,
                "close");
        assertVetoed("auto-commit statement has failed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"update xa_view set balance = 0",
            "insert into account select concat(id, 'x'), 1 from xa_view for update", "call xa_place()"})
    void viewsAndProceduresAreRefused(String sql) throws Exception {
        assumeTrue(dialect.hasInnoDb());

        run("open", add, sql, "close");
        assertVetoed("can hide shared locks");
    }

    @Test
    void autoCommitQueryEvaluatesAllRows() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        database.execute("create function xa_add() returns void language sql as $$" + add + "$$");

        assertThat(run("open", "select xa_add() from generate_series(1, 250)", "close")).isEmpty();
        assertCommits(350);
    }

    @Test
    void poolEvictsAnAbortedConnectionAtOnce() throws Exception {
        assertThat(run("open", "select missing", "close", "ping")).doesNotContainIgnoringCase("closed");
        assertVetoed("auto-commit statement has failed");
    }

    @Test
    void namedLockIsRefused() throws Exception {
        run("open", add, dialect.hasInnoDb() ? "select get_lock('a', 1)" : "select pg_advisory_lock(1)",
                "close");
        assertVetoed("a named lock");
    }

    @Test
    void lockProtectsOnlyTheReadsOfItsDatabase() throws Exception {
        assumeTrue(database.name().equals("billing"));
        assertThat(run("open", account.select() + " for update", account.select(), "close")).isEmpty();

        bank.scenario(xid, "Sessions.unproxied", account.select());
        assertVetoed("a lock in another database");
    }

    @Test
    void repeatedCommitOfABranchSucceeds() throws Exception {
        run("open", "begin", add, "commit", "close");
        String branch = server.get("transactions/" + xid).findPath("branchId").asText();
        assertThat(bank.scenario("", "XaScripts.commitBranch", xid, branch)).isEqualTo("PhaseTwo_Committed");

        assertCommits(101);
    }

    @Test
    void repeatedRollbackOfABranchSucceedsAndIsCheckedForDurability() throws Exception {
        assumeTrue(ClientVersion.SELECTED.isAtLeast("1.5") && name.equals("orders"));
        try (Server guarded = Server.launch("seata.acceptedRisks: []");
                Application client = new Application(ClientVersion.SELECTED, "guarded", dialect, List.of(guarded),
                        Application.WITH_AGENT, "driver.mode=none")) {
            client.scenario("", "XaScripts.use", name);
            String repeated = client.begin();
            client.scenario(repeated, "XaScripts.run", "open", "begin", add, "commit", "close");
            String branch = guarded.get("transactions/" + repeated).findPath("branchId").asText();
            assertThat(client.scenario("", "XaScripts.rollBackBranch", repeated, branch))
                    .isEqualTo("PhaseTwo_Rollbacked");

            client.rollback(repeated);

            eventually(() -> assertThat(client.status(repeated)).isIn("Rollbacked", "Finished"));
            assertThat(guarded.output()).doesNotContain(repeated + ":late:");
            assertThat(account.balance()).isEqualTo(100);
        }
    }

    @Test
    void listenerThatWouldRunAtThePrepareIsRefused() throws Exception {
        assertThatThrownBy(() -> bank.scenario(xid, "XaScripts.withListener", add))
                .hasMessageContaining("only prepared");
        assertVetoed("only prepared");
    }

    @Test
    void listenerOfTheFinalFlushIsRefused() throws Exception {
        assertThatThrownBy(() -> bank.scenario(xid, "XaScripts.withLateListener", add))
                .hasMessageContaining("only prepared");
        assertVetoed("only prepared");
    }

    @Test
    void rollbackOfAnAutoCommitStatementVetoes() throws Exception {
        run("open", add, "rollback", "close");
        assertVetoed("was rolled back");
    }

    @Test
    void autoCommitCannotBeDisabledForTheNextUser() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        assertThat(run("open", "begin", "set @@session.autocommit = 0", add, "rollback", "close"))
                .contains("would outlast");
        assertVetoed("would outlast");
    }
}
