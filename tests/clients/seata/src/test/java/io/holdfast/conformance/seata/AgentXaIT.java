package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** XA branches under the agent, with HikariCP for {@code orders} and Druid for {@code billing}. */
@Tag("nightly")
@ParameterizedClass
@MethodSource("pools")
class AgentXaIT {

    private static final boolean PREPARES_ON_CLOSE = ClientVersion.SELECTED.isAtLeast("2.4");
    private static final Map<Stack, Application> BANKS = new HashMap<>();

    private final Dialect dialect;
    private final Database database;
    private final Application bank;
    private final XaClient client;
    private final Account account;
    private final Account other;
    private final String xid;

    /** @param hasMariaDbDriver whether that replaces Connector/J */
    record Stack(Dialect dialect, boolean hasMariaDbDriver) {

        Application start() throws Exception {
            Deployment deployment = Deployment.on(dialect);
            return hasMariaDbDriver
                    ? deployment.start("mariadb-bank", Application.WITH_AGENT, Application.withMariaDbDriver(),
                            "driver.url=" + dialect.database("DATABASE").url())
                    : deployment.start("repaired-bank", Application.WITH_AGENT);
        }
    }

    AgentXaIT(Stack stack, String name) throws Exception {
        dialect = stack.dialect();
        database = dialect.database(name);
        Application running = BANKS.get(stack);
        bank = running == null ? stack.start() : running;
        BANKS.put(stack, bank);
        client = new XaClient(bank, dialect, database);
        account = database.newAccount();
        other = database.newAccount();
        xid = bank.begin();
    }

    static Stream<Arguments> pools() {
        // Older clients have no dialect for MariaDB's driver.
        return Dialect.selected()
                .flatMap(each -> each == Dialect.MARIADB && ClientVersion.SELECTED.isAtLeast("2.0")
                        ? Stream.of(new Stack(each, false), new Stack(each, true))
                        : Stream.of(new Stack(each, false)))
                .flatMap(each -> Stream.of("orders", "billing").map(name -> Arguments.of(each, name)));
    }

    @AfterAll
    static void stop() {
        BANKS.values().forEach(Application::close);
        BANKS.clear();
    }

    @AfterEach
    void nextUsersOfThePoolKeepTheirWrites() throws Exception {
        client.assertClean();
    }

    @Test
    void twoBranchesOnOneDatabaseCommit() throws Exception {
        bank.scenario(xid, "XaScripts.inSpring", account.update(1), account.update(2));
        assertThat(run("open", other.update(5), "close")).isEmpty();
        assertCommits(103, 105);
    }

    @Test
    void twoBranchesOnOneDatabaseRollBack() throws Exception {
        bank.scenario(xid, "XaScripts.inSpring", account.update(1));
        assertThat(run("open", other.update(5), "close")).isEmpty();
        bank.rollback(xid);
        assertRolledBack();
    }

    /** On MariaDB, the two prepared branches hold the whole pool, so the failed ones must complete without a connection. */
    @Test
    void updatesAfterCaughtDuplicatesCommit() throws Exception {
        bank.scenario(xid, "XaScripts.insertOrUpdate", duplicate(), account.update(1));
        bank.scenario(xid, "XaScripts.insertOrUpdate", duplicate(other), other.update(2));
        assertCommits(101, 102);
    }

    @Test
    void updateAfterACaughtDuplicateOnTheSameConnectionCommits() throws Exception {
        assertThat(run("open", duplicate(), account.update(1), "close")).isEqualTo(failed(duplicate()));
        assertCommits(101, 100);
    }

    @Test
    void updateAfterACaughtDuplicateWithinALocalTransactionCommits() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        assertThat(run("open", "begin", other.update(2), duplicate(), account.update(1), "commit", "close"))
                .isEqualTo(failed(duplicate()));
        assertCommits(101, 102);
    }

    @Test
    void readingBranchesCommit() throws Exception {
        assertThat(run("open", "readOnly", "begin", account.select(), "commit", "autoCommit", "close"))
                .isEqualTo("100\n");
        assertThat(run("open", account.select(), "close")).isEqualTo("100\n");
        assertCommits(100, 100);
    }

    @Test
    void localTransactionsOfOneConnectionSeeEachOther() throws Exception {
        assumeTrue(PREPARES_ON_CLOSE);
        assertThat(run("open", account.update(1), "begin", account.update(2), "commit", account.select(), "autoCommit",
                other.update(4), "close")).isEqualTo("103\n");
        assertCommits(103, 104);
    }

    @Test
    void combinedTransactionsShareABranch() throws Exception {
        assumeTrue(ClientVersion.SELECTED.isAtLeast("2.6"));
        assertThat(bank.scenario(xid, "XaScripts.combined", "open", account.update(1), "commit", "close", "open",
                account.update(2), "commit", "close")).isEmpty();
        assertCommits(103, 100);
    }

    @Test
    void rollbackOfARunningBranchReleasesItsLocksAndFailsItsRemainder() throws Exception {
        run("open", "begin", account.update(1));
        bank.rollback(xid);
        assertRolledBack();
        eventually(() -> database.execute(account.select() + " for update nowait"));
        assertThat(run(other.update(1), "commit", "close")).startsWith(failed(other.update(1)));
        assertRolledBack();
    }

    @Test
    void localCommitAfterTheRollbackFails() throws Exception {
        run("open", "begin", account.update(1));
        bank.rollback(xid);
        assertThat(run("commit", "close")).isEqualTo(failed("commit"));
        assertRolledBack();
    }

    @Test
    void rollbackInterruptsAWaitingStatement() throws Exception {
        try (Connection rival = DriverManager.getConnection(database.url());
                Statement statement = rival.createStatement()) {
            rival.setAutoCommit(false);
            statement.execute(other.update(1));
            CompletableFuture<String> work = CompletableFuture
                    .supplyAsync(() -> run("open", "begin", account.update(1), other.update(1), "commit", "close"));
            eventually(() -> assertThat(database.column(dialect.hasInnoDb()
                    ? "select info from information_schema.processlist"
                    : "select query from pg_stat_activity where wait_event_type = 'Lock'")).contains(other.update(1)));
            bank.rollback(xid);
            assertThat(work.join()).contains(failed("commit"));
        }
        assertRolledBack();
    }

    @Test
    void closeRollsBackAnUnfinishedLocalTransaction() throws Exception {
        assertThat(run("open", "begin", account.update(1), "close", "open", other.update(2), "close")).isEmpty();
        assertCommits(100, 102);
    }

    @Test
    void localTransactionCanBeRepeatedAfterItsRollback() throws Exception {
        assertThat(run("open", "begin", account.update(1), "rollback", account.update(2), "commit", "close")).isEmpty();
        assertThat(account.balance()).isEqualTo(100);
        assertCommits(102, 100);
    }

    @Test
    void localRollbackUndoesOnlyItsOwnWrites() throws Exception {
        assumeTrue(PREPARES_ON_CLOSE || !dialect.hasInnoDb());
        assertThat(run("open", account.update(1), "begin", other.update(2), "rollback", "autoCommit", duplicate(other),
                other.update(4), "close")).isEqualTo(failed(duplicate(other)));
        assertCommits(101, 104);
    }

    @Test
    void connectionCanOutliveTheGlobalCommit() throws Exception {
        assumeTrue(PREPARES_ON_CLOSE || dialect.hasInnoDb());
        run("open", "begin", account.update(1), "commit", "autoCommit");
        assertCommits(101, 100);
        assertThat(client.run("", account.select(), "begin", other.update(1), "rollback", other.update(2), "commit",
                "close")).isEqualTo("101\n");
        assertThat(other.balance()).isEqualTo(102);
    }

    @Test
    void connectionThatThePoolReclaimsTakesItsBranchAlong() throws Exception {
        assumeTrue(database.name().equals("billing"));
        run("open", "begin", account.update(1), "removeAbandoned");
        client.assertClean();
        assertThat(run("commit", "close")).isEqualTo(failed("commit"));
        bank.rollback(xid);
        assertRolledBack();
    }

    @Test
    void failedPrepareInCloseFailsTheGlobalCommit() throws Exception {
        assumeTrue(PREPARES_ON_CLOSE);
        bank.scenario(xid, "XaScripts.inSpring", other.update(1));
        String session = run("open", "begin", account.update(1),
                dialect.hasInnoDb() ? "select connection_id()" : "select pg_backend_pid()", "commit").strip();
        database.execute(
                dialect.hasInnoDb() ? "kill " + session : "select pg_terminate_backend(" + session + ", 9000)");
        assertThat(run("close")).isEqualTo(failed("close"));
        assertThatThrownBy(() -> bank.commit(xid)).isInstanceOf(ClientException.class);
        assertRolledBack();
    }

    @Test
    void deferredConstraintFailsTheTransactionInSpring() throws Exception {
        assumeFalse(dialect.hasInnoDb());
        database.execute("create table if not exists ticket (seat int unique deferrable initially deferred)");
        bank.scenario(xid, "XaScripts.inSpring", other.update(1));
        assertThat(catchThrowable(() -> {
            bank.scenario(xid, "XaScripts.inSpring", account.update(1), "insert into ticket values (1), (1)");
            bank.commit(xid);
        })).isInstanceOf(ClientException.class);
        if (!PREPARES_ON_CLOSE) {
            bank.rollback(xid);
        }
        assertRolledBack();
    }

    @Test
    void rowLimitLimitsRowsAndNotValues() throws Exception {
        assertThat(bank.scenario(xid, "XaScripts.firstRow", "select 'first' union all select 'second'"))
                .isEqualTo("[first]");
        assertCommits(100, 100);
    }

    private String run(String... steps) {
        return client.run(xid, steps);
    }

    private String duplicate() {
        return duplicate(account);
    }

    private static String duplicate(Account existing) {
        return "insert into account values ('" + existing.id() + "', 0)";
    }

    private static String failed(String step) {
        return "failed: " + step + "\n";
    }

    private void assertCommits(int balance, int otherBalance) throws Exception {
        assertThat(bank.commit(xid)).isEqualTo("Committed");
        eventually(() -> assertThat(bank.status(xid)).isIn("Committed", "Finished"));
        assertThat(account.balance()).isEqualTo(balance);
        assertThat(other.balance()).isEqualTo(otherBalance);
    }

    private void assertRolledBack() throws Exception {
        eventually(() -> assertThat(bank.status(xid)).isIn("Rollbacked", "Finished"));
        assertThat(account.balance()).isEqualTo(100);
        assertThat(other.balance()).isEqualTo(100);
    }
}
