package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The agent's checks of connections and local transactions, in an application that catches every SQL error. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class SeataAgentConnectionIT {

    private static final Map<Dialect, Application> SHOPS = new EnumMap<>(Dialect.class);
    private static final String BYPASS = "bypasses Seata's AT proxy";

    private final Dialect dialect;
    private final Deployment deployment;
    private final Application shop;
    private final Account account;
    private final String write;
    private final String lock;

    SeataAgentConnectionIT(Dialect dialect) throws Exception {
        this.dialect = dialect;
        deployment = Deployment.on(dialect);
        Application running = SHOPS.get(dialect);
        shop = running == null ? start(deployment) : running;
        SHOPS.put(dialect, shop);
        account = deployment.orders.newAccount();
        write = account.update(1);
        lock = account.select() + " for update";
    }

    private static Application start(Deployment deployment) throws Exception {
        for (String table : List.of("unmanaged", "mutual", "reserved")) {
            deployment.orders.execute("create table " + table + " (id int primary key)");
        }
        return deployment.start("sessions", Application.WITH_AGENT, "driver.mode=at", "driver.actions=Scripted",
                "holdfast.agent.unmanagedTables=unmanaged", "holdfast.agent.sharedTables=mutual");
    }

    @AfterAll
    static void stopShops() {
        SHOPS.values().forEach(Application::close);
    }

    private String run(String xid, String... steps) {
        return shop.scenario(xid, "Sessions.proxied", steps);
    }

    private void assertCommits(String... steps) {
        String xid = shop.begin();
        assertThat(run(xid, steps)).isEmpty();
        assertThat(shop.commit(xid)).isEqualTo("Committed");
    }

    private void assertRefused(String reason, String... steps) {
        String xid = shop.begin();
        run(xid, steps);
        assertVetoed(xid, reason);
    }

    private void assertVetoed(String xid, String reason) {
        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining(reason);
        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    private String errorsOfConfirm(String... steps) throws Exception {
        String order = Database.newId();
        shop.transactional(new Step("action", "scripted", order + "\n" + String.join("\n", steps)));
        String query = "select effect from journal where order_id = '" + order + "'";
        eventually(() -> assertThat(deployment.orders.column(query)).isNotEmpty());
        return deployment.orders.column(query).getFirst();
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
                if (dialect == Dialect.MARIADB && later.contains("ID")) {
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
    void localTransactionMustEndThroughTheProxy() {
        assertRefused("was closed", write, "begin", write);
        for (String end : List.of("commit", "autoCommit", "plain: commit", "rollback")) {
            assertRefused("past Seata's proxy", "begin", write, "unwrap", end);
        }
        assertRefused("past Seata's proxy", "begin", write, "unwrap", "rollback", "wrap", "commit");
    }

    @Test
    void connectionWhoseAutoCommitCannotBeRestoredIsAborted() {
        String xid = shop.begin();

        String errors = run(xid, "driverAutoCommit: false", write, "driverAutoCommit: true", "plain: select 1");

        assertThat(errors).contains("past Seata's proxy").containsIgnoringCase("closed");
        assertVetoed(xid, "past Seata's proxy");
    }

    @Test
    void localTransactionMustEndBeforeTheGlobalOne() throws Exception {
        assertThatThrownBy(() -> run(shop.begin(), "begin", write, "globalCommit", "commit"))
                .hasMessageContaining("still open at the global commit");
        try (RawClient launcher = RawClient.java(deployment.server, "launcher")) {
            String unbound = launcher.begin();
            run(unbound, "begin", write, "unbind", "commit");
            launcher.call(Requests.commit(unbound));
            eventually(() -> assertThat(shop.lockedBalance(account)).isEqualTo(100));

            String suspended = launcher.begin();
            assertThat(run(suspended, "begin", write, "suspend", "resume", "commit")).isEmpty();
            launcher.call(Requests.commit(suspended));
            assertThat(shop.lockedBalance(account)).isEqualTo(101);
        }
    }

    @Test
    void localTransactionCannotMixWrites() {
        assertRefused("mixes AT writes", "suspend", "begin", write, "resume", write, "rollback");
        assertRefused("mixes AT writes", "begin", write, "suspend", write, "resume", "commit");
    }

    @Test
    void failedLocalCommitVetoes() {
        String holder = shop.begin(account.add(1));
        String explicit = shop.begin();
        String automatic = shop.begin();
        assertThat(run(explicit, "begin", write, "commit")).isNotEmpty();
        assertThat(run(automatic, write)).isNotEmpty();
        shop.rollback(holder);
        assertVetoed(explicit, "local commit of AT writes has failed");
        assertVetoed(automatic, "local commit of AT writes has failed");
    }

    @Test
    void listenerMustSucceed() throws Exception {
        String failed = shop.begin();
        shop.scenario(failed, "Sessions.withListener", write, write.replace("balance + 1", "null"));
        assertVetoed(failed, "which Spring only logs");

        String early = shop.begin();
        shop.scenario(early, "Sessions.withListener", write, write, "a failure before the completion");
        assertVetoed(early, "which Spring only logs");

        String succeeded = shop.begin();
        shop.scenario(succeeded, "Sessions.withListener", write, write);
        shop.commit(succeeded);
        assertThat(account.balance()).isEqualTo(102);
    }

    @Test
    void commitOfAnAbortedTransactionThrows() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        String error = "select 1 / 0";
        assertRefused("cannot commit", "begin", write, error, "commit");
        assertRefused("has aborted", "mode: TCC", "begin", error, "commit");
        assertRefused("has aborted", "mode: SAGA", "begin", error, "autoCommit");
        assertThat(errorsOfConfirm("begin", error, "commit")).contains("has aborted");
        assertThat(run("", "begin", error, "commit")).doesNotContain("Holdfast");
    }

    /** The driver would report only the duplicate if a later row had a deadlock. */
    @Test
    void commitAfterAFailedBatchThrows() {
        assumeTrue(dialect == Dialect.MARIADB);
        assertRefused("has aborted", "mode: TCC", "begin", "batch: insert into reserved values (71), (71)", "commit");
    }

    @Test
    void commitAfterADeadlockThrows() throws Exception {
        assumeTrue(dialect == Dialect.MARIADB);
        Account other = deployment.orders.newAccount();
        String xid = shop.begin();
        try (Connection rival = DriverManager.getConnection(deployment.orders.url());
                Statement statement = rival.createStatement()) {
            rival.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
            rival.setAutoCommit(false);
            // InnoDB aborts the transaction with fewer changes.
            for (int i = 0; i < 20; i++) {
                statement.execute(other.update(1));
            }
            CompletableFuture<String> errors = CompletableFuture
                    .supplyAsync(() -> run(xid, "begin", write, other.update(1), "commit"));
            eventually(
                    () -> assertThat(statement.executeQuery(account.select() + " and balance = 101").next()).isTrue());
            statement.execute(write);
            rival.rollback();
            assertThat(errors.join()).contains("Deadlock", "has aborted");
        }
        assertVetoed(xid, "a write or locking read has thrown");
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
    void beginInsideASpringTransactionIsRefused() {
        assertThatThrownBy(() -> shop.scenario("", "Sessions.beginInLocalTransaction"))
                .hasMessageContaining("inside a Spring transaction");
        assertThatThrownBy(() -> shop.scenario("", "Sessions.beginInLocalTransaction", write))
                .hasMessageContaining("@GlobalLock cannot begin inside");
    }

    @Test
    void commitAfterALockTimeoutThrows() throws Exception {
        assumeTrue(dialect == Dialect.MARIADB);
        Account other = deployment.orders.newAccount();
        try (Connection rival = DriverManager.getConnection(deployment.orders.url());
                Statement statement = rival.createStatement()) {
            rival.setAutoCommit(false);
            statement.execute(other.update(1));
            String blocked = other.select() + " for update nowait";
            for (List<String> steps : List.of(List.of(write, blocked), List.of(lock, blocked),
                    List.of(write, "stream: " + blocked.replace("id =", "id >=")))) {
                String xid = shop.begin();
                assertThat(run(xid, "begin", steps.getFirst(), steps.getLast(), "commit")).contains("has aborted");
                assertVetoed(xid, "a write or locking read has thrown");
            }
        }
    }

    @Test
    void forwardedXidMustBeBoundBeforeAWrite() throws Exception {
        String xid = shop.begin();
        assertThat(shop.scenario("", "Provider.call", xid, account.select() + "\nbind: " + xid + "\n" + write))
                .isEmpty();
        assertThat(account.balance()).isEqualTo(101);

        assertThat(shop.scenario("", "Provider.call", xid, write)).contains("nothing has bound");
        assertVetoed(xid, "nothing has bound");
    }

    @Test
    void requestThatHasLostItsXidCannotWrite() throws Exception {
        String xid = shop.begin();
        assertThat(shop.scenario("", "Provider.callWithHeader", "Holdfast-Seata-Xid", xid, account.select())).isEmpty();
        assertThat(shop.scenario("", "Provider.callWithHeader", "Holdfast-Seata-Xid", xid, write))
                .contains("has no TX_XID");
        assertVetoed(xid, "has no TX_XID");
    }

    @Test
    void requestCannotJoinAnotherTransactionThanThatOfItsCaller() throws Exception {
        String outer = shop.begin();
        String inner = shop.begin();
        String steps = "bind: " + outer + "\n" + write;

        assertThatThrownBy(() -> shop.scenario("", "Provider.callWithBothHeaders", outer, inner, steps))
                .hasMessageContaining("names another transaction");
        assertVetoed(inner, "names another transaction");
        assertThat(shop.scenario("", "Provider.callWithBothHeaders", outer, outer, steps)).isEmpty();
        assertThat(shop.commit(outer)).isEqualTo("Committed");
        assertThat(account.balance()).isEqualTo(101);
    }

    @Test
    void handlerCannotHideAFailure() throws Exception {
        for (String path : List.of("/failing", "/unbound", "/aspect", "/error")) {
            assertThat(shop.scenario("", "Provider.callFailing", shop.begin(), "409", path)).isEqualTo("409 Committed");

            String hidden = shop.begin(account.add(1));
            assertThat(shop.scenario("", "Provider.callFailing", hidden, "200", path)).startsWith("200")
                    .contains("with the HTTP status 200");
            eventually(() -> assertThat(account.balance()).isEqualTo(100));
        }
    }

    @Test
    void onlyAHandlerCanRespondWithASuccess() {
        for (String blocker : List.of("filter", "interceptor", "errorFilter", "statusFilter")) {
            for (String hasBody : List.of("true", "false")) {
                assertThat(shop.scenario("", "Provider.callBlocked", shop.begin(), blocker, "429", hasBody))
                        .isEqualTo("Committed");
                assertThat(shop.scenario("", "Provider.callBlocked", shop.begin(), blocker, "200", hasBody))
                        .contains(blocker.endsWith("Filter")
                                ? "has replaced the failure of the handler"
                                : "has responded instead of the handler");
            }
        }
    }

    @Test
    void vetoPrecedesAResponseThatHidesAFailure() {
        for (String path : List.of("/handled", "/entity", "/ignored", "/login", "/flushed", "/advised")) {
            assertThat(shop.scenario("", "Envelopes.call", shop.begin(), path)).as(path)
                    .contains("with the HTTP status 200");
        }
        assertThat(shop.scenario("", "Envelopes.call", shop.begin(), "/accepted")).isEqualTo("Committed");
    }

    @Test
    void retryWithinALocalTransactionCannotRepeatAWrite() {
        String repeated = shop.begin();
        shop.scenario(repeated, "Sessions.retried", "after", write);
        assertVetoed(repeated, "an attempt of a retry has failed");

        String correct = shop.begin();
        shop.scenario(correct, "Sessions.retried", "before", write);
        assertThat(shop.commit(correct)).isEqualTo("Committed");
    }

    @Test
    void responseCannotPrecedeItsLocalCommit() {
        assertThatThrownBy(() -> shop.scenario("", "Provider.respondEarly", shop.begin(), write))
                .hasMessageContaining("has sent its response within a local transaction");
    }

    @Test
    void transactionManagerCannotCommitARunningMethod() {
        assertThatThrownBy(() -> shop.scenario("", "Sessions.commitEarly", write))
                .hasMessageContaining("can still fail");
        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    @Test
    void routerCannotHideAFailure() throws Exception {
        String reported = shop.begin();
        assertThat(shop.scenario("", "Provider.route", reported, "409")).isEqualTo("409");
        assertThat(shop.commit(reported)).isEqualTo("Committed");

        String hidden = shop.begin();
        assertThat(shop.scenario("", "Provider.route", hidden, "200")).isEqualTo("200");
        assertVetoed(hidden, "with the HTTP status 200");
    }

    @Test
    void failureBeforeTheFirstWritePreventsTheCommit() throws Exception {
        String reading = shop.begin();
        shop.scenario(reading, "Sessions.caughtFailure", "true");
        assertThat(shop.commit(reading)).isEqualTo("Committed");

        String writing = shop.begin(account.add(1));
        shop.scenario(writing, "Sessions.caughtFailure", "false");
        assertVetoed(writing, "a Spring transaction was rolled back");
    }

    @Test
    void handlerKeepsItsXidAfterAnInclude() throws Exception {
        String xid = shop.begin();
        assertThat(shop.scenario("", "Provider.call", xid, "bind: " + xid + "\ninclude\n" + write)).isEmpty();
        shop.rollback(xid);
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void filterWritesOnlyUnmanagedTablesBeforeTheXidIsBound() {
        String xid = shop.begin();
        assertThat(shop.scenario("", "Provider.filter", xid, "delete from unmanaged where id = 0")).isEmpty();
        assertThat(shop.scenario("", "Provider.filter", xid, write)).contains("nothing has bound");
        assertVetoed(xid, "nothing has bound");
    }

    @Test
    void asynchronousControllerIsVetoedAndLeavesNoXid() {
        String xid = shop.begin();
        assertThat(shop.scenario("", "Provider.callDeferred", xid, "bind: " + xid + "\n" + write)).isEqualTo("false");
        assertVetoed(xid, "asynchronous controller");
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
    void refusalInAListenerReachesTheCallerOfItsLocalTransaction() throws Exception {
        assertThatThrownBy(() -> shop.scenario("", "Sessions.beginInListener", write, "REQUIRED"))
                .hasMessageContaining("its listener was refused");
        shop.scenario("", "Sessions.beginInListener", write, "NOT_SUPPORTED");
        assertThat(account.balance()).isEqualTo(101);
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
    void localRollbackPreventsTheCommit() throws Exception {
        assertRefused("writes of an action were rolled back", write, "mode: TCC", "begin", "delete from reserved",
                "rollback");
        assertRefused("AT writes was rolled back", write, "begin", write, "rollback");

        String marked = shop.begin(account.add(1));
        shop.scenario(marked, "Sessions.rollbackOnly");
        assertVetoed(marked, "setRollbackOnly()");

        try (RawClient launcher = RawClient.java(deployment.server, "launcher")) {
            String remote = launcher.begin();
            assertThat(run(remote, write, "begin", write, "rollback")).isEmpty();
            launcher.call(Requests.commit(remote));
            eventually(() -> assertThat(account.balance()).isEqualTo(100));
        }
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
        assumeTrue(dialect == Dialect.MARIADB && ClientVersion.SELECTED.isAtLeast("1.5"));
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
        assumeTrue(dialect == Dialect.MARIADB);
        try (Application reconnecting = deployment.start("reconnecting-lock", Application.WITH_AGENT, "driver.mode=at",
                "driver.url=" + dialect.driverUrl() + "&autoReconnect=true")) {
            assertThatThrownBy(() -> reconnecting.scenario("", "Sessions.locked", "begin", write, "killSession", write,
                    write, "commit")).hasMessageContaining("a @GlobalLock method is incomplete");

            assertThat(account.balance()).isEqualTo(100);
        }
    }

    @Test
    void driverMayChangeItsSessionBetweenBranches() throws Exception {
        assumeTrue(dialect == Dialect.MARIADB);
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
    void waiverAllowsALocalRetry() throws Exception {
        try (Application retrying = deployment.start("retrying", Application.WITH_AGENT, "driver.mode=at",
                "holdfast.agent.acceptLocalRollbacks=true")) {
            String xid = retrying.begin();
            retrying.scenario(xid, "Sessions.proxied", "begin", write, "rollback", write, "commit");
            assertThat(retrying.commit(xid)).isEqualTo("Committed");
            assertThat(account.balance()).isEqualTo(101);
        }
    }

    @Test
    void classThatCannotLoadDoesNotDisableTheProcess() {
        assertThat(shop.scenario("", "Provider.probe")).isEqualTo("false");
        assertCommits(write);
    }

    @Test
    void globalLockMethodThrowsIfTheWriteOfAListenerIsLost() throws Exception {
        String own = deployment.orders.newAccount().update(1);
        shop.scenario("", "Sessions.lockedWithListener", own, write);
        assertThatThrownBy(
                () -> shop.scenario("", "Sessions.lockedWithListener", own, write.replace("balance + 1", "null")))
                .hasMessageContaining("is incomplete");

        String holder = shop.begin(account.add(5));
        assertThatThrownBy(() -> shop.scenario("", "Sessions.lockedWithListener", own, write))
                .hasMessageContaining("is incomplete");
        shop.rollback(holder);
        assertThat(account.balance()).isEqualTo(101);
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
