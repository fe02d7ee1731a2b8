package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** By default, the agent lets no commit depend on a row that it has not locked. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
@SuppressWarnings("NullAway.Init")
class SeataAgentIsolationIT {

    private static final Map<List<Object>, Application> SHOPS = new HashMap<>();
    private static final List<Server> SERVERS = new ArrayList<>();
    private static final String READ_COMMITTED = "isolation: " + Connection.TRANSACTION_READ_COMMITTED;
    private static final String UNLOCKED = "is read without a lock";

    private final Dialect dialect;
    private final Deployment deployment;
    private final Account account;
    private final String lock;
    private final String write;
    private Application shop;

    SeataAgentIsolationIT(Dialect dialect) throws Exception {
        this.dialect = dialect;
        deployment = Deployment.on(dialect);
        account = deployment.orders.newAccount();
        lock = account.select() + " for update";
        write = account.update(1);
    }

    private void start(String mode) throws Exception {
        List<Object> key = List.of(dialect, mode);
        if (!SHOPS.containsKey(key)) {
            deployment.orders.execute("create table if not exists region (id int primary key)",
                    "create table if not exists entry (id varchar(64) primary key, owner varchar(64))",
                    "create table if not exists draft (id varchar(64) primary key, version int)",
                    "create table if not exists receipt (id varchar(64) primary key, code varchar(64) unique)");
            // A server that knows the accounts as an AT table keeps XA branches from them.
            Server server = Deployment.launchServer();
            SERVERS.add(server);
            SHOPS.put(key,
                    new Application(ClientVersion.SELECTED, "isolated-" + mode, dialect, List.of(server),
                            Application.WITH_AGENT, "driver.mode=" + mode,
                            "driver.actions=Scripted",
                            "holdfast.agent.unlockedTables=region,heading", "holdfast.agent.ownedTables=Entry:Account",
                            "holdfast.agent.uncommittedReads=receipt,draft",
                            "holdfast.agent.actionsWithoutFence=", "holdfast.agent.unmanagedFunctions=next_key"));
        }
        shop = SHOPS.get(key);
    }

    @AfterAll
    static void stopShops() {
        SHOPS.values().forEach(Application::close);
        SERVERS.forEach(Server::close);
    }

    private void assertCommits(String... steps) {
        String xid = shop.begin();
        assertThat(shop.scenario(xid, "Sessions.proxied", steps)).isEmpty();
        assertThat(shop.commit(xid)).isEqualTo("Committed");
    }

    private void assertRefused(String reason, String... steps) {
        String xid = shop.begin();
        String errors = shop.scenario(xid, "Sessions.proxied", steps);
        assertThatThrownBy(() -> shop.commit(xid), "the commit after [%s]", errors).hasMessageContaining(reason);
        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    private String withId(String sql) {
        return sql.replace("ID", "'" + account.id() + "'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"at", "xa"})
    void keyedStatementsAndListedTablesCommit(String mode) throws Exception {
        start(mode);
        assertCommits("begin", "select count(*) from region", "delete from region where id > 0", "exists: " + lock,
                write + " and balance >= 0",
                withId("insert into receipt (id, code) values (ID, ID)"),
                withId("delete from receipt where (code = ID)"), "commit");
        assertCommits("select 1", withId("select id from account where ID = id for update"), write);
        assertThat(account.balance()).isEqualTo(102);
    }

    @Test
    void versionFromAnUncommittedReadIsNoLock() throws Exception {
        start("at");
        assertCommits(withId("insert into draft (id, version) values (ID, 1)"));
        String update = withId("update draft set version = 2 where id = ID and version = 1");

        assertRefused("may stem from a write that was rolled back", update);
        assertCommits("begin", withId("select version from draft where id = ID for update"), update, "commit");

        assertThat(deployment.orders.column(withId("select version from draft where id = ID"))).containsExactly("2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nested: ", "nested: nested: "})
    void lockOfAReadSurvivesTheReleaseOfItsSavepoint(String nesting) throws Exception {
        start("at");
        String reader = shop.begin();
        assertThat(shop.scenario(reader, "Sessions.proxied", "begin", nesting + lock, "commit")).isEmpty();

        String rival = shop.begin();
        assertThat(shop.scenario(rival, "Sessions.proxied", write)).containsIgnoringCase("lock");
        shop.rollback(rival);

        assertThat(shop.commit(reader)).isEqualTo("Committed");
        assertThat(account.balance()).isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource({"patron, cascade", "sponsor, set null"})
    void globalLockCannotCascadeToLockedRows(String parent, String rule) throws Exception {
        start("at");
        String child = parent + "_coupon";
        deployment.orders.execute("create table " + parent + " (id int primary key)",
                "create table " + child + " (id int primary key, owner int, used int, foreign key (owner) references "
                        + parent + " (id) on delete " + rule + ")",
                "insert into " + parent + " values (1)", "insert into " + child + " values (1, 1, 0)");
        String xid = shop.begin();
        assertThat(shop.scenario(xid, "Sessions.proxied", "update " + child + " set used = 1 where id = 1")).isEmpty();

        assertThat(shop.scenario("", "Sessions.locked", "delete from " + parent + " where id = 1"))
                .contains("would miss the locks of the other rows");

        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");
        assertCommits("exists: select id from " + child + " where id = 1 and owner = 1 and used = 0 for update");
    }

    @Test
    void undecidedRowIsNotReadOutsideATransaction() throws Exception {
        start("at");
        String xid = shop.begin();
        assertThat(shop.scenario(xid, "Sessions.proxied", write)).isEmpty();

        for (String source : List.of("Sessions.proxied", "Sessions.unproxied")) {
            for (String read : List.of(account.select(), lock, "plain: select count(*) from region, account")) {
                assertThat(shop.scenario("", source, read)).contains("account is read outside a global transaction");
                assertThat(shop.scenario("", source, "begin", read, "commit")).contains("uncommittedReads");
            }
        }

        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");
        assertThat(shop.lockedBalance(account)).isEqualTo(100);
    }

    @Test
    void writeOutsideATransactionCannotDependOnAnUndecidedRow() throws Exception {
        start("at");
        String xid = shop.begin();
        assertThat(
                shop.scenario(xid, "Sessions.proxied", write, withId("insert into receipt (id, code) values (ID, ID)")))
                .isEmpty();

        for (String sql : List.of(write, "insert into region select balance from account where id = ID",
                "delete from receipt where id = ID")) {
            assertThat(shop.scenario("", "Sessions.unproxied", withId(sql)))
                    .contains("depends on rows of the AT table");
        }
        assertThat(shop.scenario("", "Sessions.proxied", withId("insert into receipt (id) values (concat(ID, '+'))")))
                .isEmpty();

        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void declaredAndUnwrittenTablesAreReadOutsideATransaction() throws Exception {
        start("at");
        deployment.orders.execute("create table if not exists tariff (id int primary key)");
        assertCommits("delete from region where id > 0", withId("insert into receipt (id, code) values (ID, ID)"));

        assertThat(shop.scenario("", "Sessions.proxied", "select * from region", "select * from tariff",
                withId("exists: select * from receipt where id = ID"))).isEmpty();
    }

    @Test
    void lockOutsideATransactionIsNoUncommittedRead() throws Exception {
        start("at");
        assertCommits(withId("insert into receipt (id, code) values (ID, ID)"));

        assertThat(shop.scenario("", "Sessions.proxied", withId("select * from receipt where id = ID for update")))
                .contains("its own @GlobalLock");
    }

    @Test
    void duplicateInAnOwnedTableMayBeUndecided() throws Exception {
        start("at");
        String insert = withId("insert into entry (id) values (ID)");
        String rival = shop.begin();
        assertThat(shop.scenario(rival, "Sessions.proxied", READ_COMMITTED, "begin",
                deployment.orders.newAccount().select() + " for update", insert, "commit")).isEmpty();

        assertRefused("Do not rely on the violation", READ_COMMITTED, "begin", lock, insert, "commit");

        assertThat(shop.rollback(rival)).isEqualTo("Rollbacked");
    }

    @Test
    void readOutsideATransactionCannotShareItsSession() throws Exception {
        start("at");
        deployment.orders.execute("create table notice (id int primary key)", "insert into notice values (1)");
        String read = "select count(*) from notice";
        String xid = shop.begin();

        assertThat(shop.scenario(xid, "Sessions.readWhileSuspended", read, "REQUIRES_NEW")).isEqualTo("1");
        assertThatThrownBy(() -> shop.scenario(xid, "Sessions.readWhileSuspended", read, "REQUIRED"))
                .hasMessageContaining("session of a suspended transaction");
        shop.rollback(xid);
    }

    @Test
    void xaTablesAreReadOutsideATransaction() throws Exception {
        start("xa");
        deployment.orders.execute("create table xa_only (id int primary key)");
        assertCommits("insert into xa_only values (1)");

        assertThat(shop.scenario("", "Sessions.proxied", "exists: select * from xa_only")).isEmpty();
    }

    @Test
    void includedColumnIsNoPartOfAUniqueKey() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        start("at");
        deployment.orders.execute("create table shelf (id int primary key, sku int, n int, unique (sku) include (n))",
                "insert into shelf values (1, 7, 0)");

        assertCommits("update shelf set n = n + 1 where sku = 7");
    }

    @ParameterizedTest
    @CsvSource({"at, false", "at, true", "xa, false", "xa, true"})
    void rowThatIsOnlyReadStaysLockedUntilTheDecision(String mode, boolean isAutoCommit) throws Exception {
        start(mode);
        String[] check = isAutoCommit ? new String[]{"exists: " + lock} : new String[]{"begin", lock, "commit"};
        for (boolean commits : List.of(true, false)) {
            String reader = shop.begin();
            assertThat(shop.scenario(reader, "Sessions.proxied", check)).isEmpty();

            String rival = shop.begin();
            assertThat(shop.scenario(rival, "Sessions.proxied", mode.equals("xa") ? lock + " nowait" : write))
                    .containsIgnoringCase("lock");
            shop.rollback(rival);
            assertThat(commits ? shop.commit(reader) : shop.rollback(reader)).isIn("Committed", "Rollbacked");
            eventually(() -> assertThat(deployment.orders.undoLogs(reader)).isEmpty());
        }
        assertCommits(check[0].equals("begin") ? "select 1" : check[0], write);
        assertThat(account.balance()).isEqualTo(101);
    }

    @ParameterizedTest
    @ValueSource(strings = {"at", "xa"})
    void unlockedReadsAndSearchesAreRefused(String mode) throws Exception {
        start(mode);
        deployment.orders.execute("create or replace function total() returns bigint "
                + (dialect == Dialect.POSTGRESQL ? "stable" : "reads sql data")
                + " return (select sum(balance) from account)");
        for (String read : List.of(account.select(), "select total()",
                "select * from (select * from region) t, account")) {
            assertRefused(UNLOCKED, "begin", write, read, "commit");
        }
        assertRefused("is searched", "begin", write, "select id from receipt where code > '' for update", "commit");
        assertRefused("is searched", write + " or id = ''");
        if (dialect != Dialect.POSTGRESQL) {
            for (String diagnostic : List.of("row_count()", "found_rows()", "if(@@warning_count > 0, 1, 0)")) {
                assertRefused("can describe a query", "begin", write, "select " + diagnostic, "commit");
            }
            assertRefused("can describe a query", "begin", write, "show count(*) warnings", "commit");
        }
        assertRefused("no confirmed match", write, write + " and balance < 0");
        String xid = shop.begin();
        assertThat(shop.scenario(xid, "Sessions.unproxied", account.select())).contains(UNLOCKED);
        shop.rollback(xid);
    }

    @ParameterizedTest
    @ValueSource(strings = {"at", "xa"})
    void ownedTableNeedsTheLockOfItsOwnerAndCurrentReads(String mode) throws Exception {
        start(mode);
        String read = withId("select count(*) from entry where owner = ID");
        String insert = withId("insert into entry (id, owner) values (ID, ID)");
        assertRefused("First lock the row of account", READ_COMMITTED, "begin", read, lock, write, "commit");
        assertRefused("without the lock of its owner", insert);
        assertRefused("Use READ COMMITTED", "isolation: " + Connection.TRANSACTION_REPEATABLE_READ, "begin", lock, read,
                write, "commit");
        if (mode.equals("at")) {
            assertRefused(UNLOCKED, READ_COMMITTED, "begin", lock, "commit", read, "commit");
        }
        assertCommits(READ_COMMITTED, "begin", lock, read, withId("delete from entry where owner = ID"), insert,
                "commit");
        assertThat(deployment.orders.column(read)).containsExactly("1");
    }

    @Test
    void triggersAndDefaultsNeedADeclaration() throws Exception {
        start("xa");
        deployment.orders.execute("create table room (id int primary key)");
        if (dialect == Dialect.POSTGRESQL) {
            deployment.orders.execute("create function highest() returns int stable return (select max(id) from room)",
                    "create table numbered (id int default highest())",
                    "create function admit() returns trigger language plpgsql as 'begin return new; end'",
                    "create trigger capacity before insert on room for each row execute function admit()");
            assertRefused("highest runs with this write", "insert into numbered default values");
        } else {
            deployment.orders.execute(
                    "create trigger capacity before insert on room for each row set @n = (select count(*) from room)");
        }
        assertRefused("capacity runs with this write", "insert into room values (1)");
    }

    @Test
    void sharedLocksAndCatalogNamesExemptNoRead() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        start("xa");
        for (String suffix : List.of(" for share", " for key share", " and pg_catalog.abs(balance) > 0")) {
            assertRefused(UNLOCKED, account.select() + suffix, write);
        }
        assertRefused("hides the tables", "do $$ begin " + write + "; end $$");
        assertCommits("select count(*) from pg_catalog.pg_class", account.select() + " for no key update", write);
    }

    @Test
    void duplicateThatXaLeavesUnlockedPreventsTheCommit() throws Exception {
        start("xa");
        String skipping = dialect == Dialect.POSTGRESQL
                ? "insert into receipt (id) values %s on conflict do nothing"
                : "insert ignore into receipt (id) values %s";
        assertCommits(withId(skipping.formatted("(ID)")));
        assertRefused("no confirmed match", withId(skipping.formatted("(ID)")), write);
        if (dialect == Dialect.POSTGRESQL) {
            assertRefused("no confirmed match", withId("insert into account values (ID, 0) on conflict (id)"
                    + " do update set balance = account.balance - 500 where account.balance >= 500"), write);
        }
        assertRefused("one row at a time", withId(skipping.formatted("(ID), ('other')")), write);
        assertRefused("cannot commit", "begin", withId("insert into receipt (id) values (ID)"), write, "commit");
    }

    @Test
    void functionIsRecognizedWithoutParentheses() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        start("at");
        deployment.orders.execute(
                "create function funds(region) returns bigint stable return (select sum(balance) from account)",
                "create function erase(region) returns int language sql as 'delete from receipt returning 1'");
        eventually(() -> assertRefused("funds " + UNLOCKED, "select r.funds from region r"));
        eventually(() -> assertRefused("function erase", "select r.erase from region r"));
    }

    @Test
    void listedFunctionDoesNotCoverAnother() throws Exception {
        start("at");
        deployment.orders.execute("create function next_key() returns int return 1",
                "create function next_fee() returns int return 1");
        assertRefused("writes of the view or function next_fee", "select next_key(), next_fee()");
        assertCommits("select next_key()");
    }

    @Test
    void taskReadsOnlyListedTables() throws Exception {
        start("at");
        String xid = shop.begin();
        assertThat(shop.scenario(xid, "Handoffs.run", "pool read", "select count(*) from region"))
                .doesNotContain("Holdfast agent");
        assertThat(shop.scenario(xid, "Handoffs.run", "pool read", account.select())).contains(UNLOCKED);
        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining(UNLOCKED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"at", "xa"})
    void rollbackToASavepointPreventsTheCommit(String mode) throws Exception {
        start(mode);
        // Within an XA branch, this version of pgjdbc cannot set one.
        if (mode.equals("at") || dialect != Dialect.POSTGRESQL) {
            assertRefused("to a savepoint", "begin", write, "rollbackToSavepoint", "commit");
        }
        assertRefused("savepoint", "begin", write, "savepoint s", "rollback to savepoint s", "commit");
    }

    @Test
    void noQueryPrecedesATableLock() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        // PostgreSQL rejects this once the transaction has a snapshot.
        String probe = "plain: set transaction isolation level repeatable read";
        start("xa");
        assertCommits("begin", "plain: lock table region", probe, "commit");
        start("at");
        assertCommits("mode: TCC", "begin", "plain: lock table region", probe, "commit");
    }

    @Test
    void readOnlyXaBranchCannotWrite() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        start("xa");
        assertRefused("read-only connection", "readOnly", "begin", write, "commit");
    }

    @Test
    void undecidedRowsProveNeitherAbsenceNorPresence() throws Exception {
        start("at");
        Account closed = deployment.orders.newAccount();
        String insert = withId("insert into receipt (id, code) values (ID, ID)");
        String undecided = shop.begin(Step.at(deployment.orders, insert),
                Step.at(deployment.orders, "delete from account where id = '" + closed.id() + "'"));
        assertRefused("no confirmed match", "begin", closed.select() + " for update", write, "commit");
        assertRefused("has rejected a write", insert);
        assertThat(shop.scenario("", "Sessions.locked", closed.update(1))).contains("no confirmed match");
        shop.rollback(undecided);
        assertThat(closed.balance()).isEqualTo(100);
    }

    @Test
    void expiredPendingOrDeniedLockProtectsNothing() throws Exception {
        start("at");
        assertRefused(UNLOCKED, READ_COMMITTED, lock, "select * from entry");
        assertRefused(UNLOCKED, READ_COMMITTED, "begin", write, "select * from entry", "commit");
        Account busy = deployment.orders.newAccount();
        String holder = shop.begin(busy.add(1));
        String waiter = shop.begin();
        assertThat(shop.scenario(waiter, "Sessions.proxied", READ_COMMITTED, "begin", busy.select() + " for update",
                "select * from entry", "commit")).contains(UNLOCKED);
        assertThatThrownBy(() -> shop.commit(waiter)).hasMessageContaining("cannot commit");
        shop.rollback(holder);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            by_code      | int         | 1     | set paid = 1 | update notice set paid = 1 where code = 'Ab' and paid = 0
            by_id        | int         | 1     | set paid = 1 | update notice set paid = 1 where id = 1 and paid = 0
            read_paid    | int         | 1     | set paid = 1 | select id from notice where id = 1 and paid = 0 for update
            recoded      | int         | 1     | set code = 'x' | select id from notice where code = 'Ab' for update
            gone_id      | int         | 1     |              | delete from notice where id = 1
            gone_read    | bigint      | 1     |              | select id from notice where id = '01' for update
            gone_code    | int         | 1     |              | delete from notice where code = 'Ab'
            gone_pair    | int         | 1     |              | delete from notice where shop = 3 and slot = 4
            gone_text    | varchar(9)  | 'a b' |              | delete from notice where id = 'a b'
            gone_decimal | decimal(9,2) | 1    |              | delete from notice where id = 1
            """)
    void missThatAnUndecidedWriteHasCausedIsRefused(String table, String keyType, String key, @Nullable String change,
            String statement) throws Exception {
        start("at");
        deployment.orders.execute("create table " + table + " (id " + keyType
                + " primary key, code varchar(9) unique, paid int, shop int, slot decimal(9,2), unique (slot, shop))",
                "insert into " + table + " values (" + key + ", 'Ab', 0, 3, 4)");
        String sql = statement.replace("notice", table);
        String first = shop.begin();
        assertThat(shop.scenario(first, "Sessions.proxied",
                (change == null ? "delete from " + table : "update " + table + " " + change) + " where id = " + key))
                .isEmpty();

        assertThat(shop.scenario(shop.begin(), "Sessions.proxied", sql)).contains("that row has an undecided write");

        assertThat(shop.commit(first)).isEqualTo("Committed");
        assertThat(shop.scenario(shop.begin(), "Sessions.proxied", sql)).isEmpty();
    }

    @Test
    void missOfAKeyWithoutACertainLockIsRefused() throws Exception {
        start("at");
        deployment.orders.execute("create table gauge (id int primary key, level double precision unique)");

        assertThat(shop.scenario(shop.begin(), "Sessions.proxied", "select id from gauge where level = 1 for update"))
                .contains("cannot be ruled out");
    }

    @Test
    void actionsNeedAFenceAndCannotReadAtTables() throws Exception {
        start("at");
        assertThatThrownBy(() -> shop.transactional(account.add(1), new Step("action", "scripted", Database.newId())))
                .hasMessageContaining("has no fence");
        assertRefused("both in AT mode and", "mode: TCC", account.select());
    }

    @Test
    void constraintAcceptsNoWriteBecauseOfAnUndecidedOne() throws Exception {
        start("at");
        deployment.orders.execute(
                "create table remittance (id int primary key, shop int, code varchar(9), note int, unique (shop, code))",
                "create table parcel (id int primary key, paid int, note int, foreign key (paid) references remittance (id))",
                "insert into remittance values (1, 1, 'a', 0), (2, 1, 'b', 0), (3, 1, null, 0)",
                "insert into parcel values (11, 1, 0), (12, null, 0)");
        Map<String, List<String>> dependents = Map.of(
                "insert into remittance (id) values (4)",
                List.of("insert into parcel (id, paid) values (13, 4)", "update parcel set paid = 4 where id = 12"),
                "delete from parcel where id = 11", List.of("delete from remittance where id = 1"),
                "update remittance set code = 'c' where id = 2",
                List.of("insert into remittance (id, shop, code) values (5, 1, 'B')"));
        dependents.forEach((first, writes) -> {
            String undecided = shop.begin(Step.at(deployment.orders, first));
            for (String dependent : writes) {
                String xid = shop.begin();
                assertThat(shop.scenario(xid, "Sessions.proxied", dependent)).as(dependent)
                        .containsIgnoringCase("lock");
                shop.rollback(xid);
            }
            assertThat(shop.scenario("", "Sessions.locked", writes.getFirst())).containsIgnoringCase("lock");
            assertThat(shop.rollback(undecided)).isEqualTo("Rollbacked");
        });
        assertThat(deployment.orders.column("select id from remittance order by id")).containsExactly("1", "2", "3");

        String unrelated = shop.begin(
                Step.at(deployment.orders, "update remittance set note = 1, code = 'a' where id = 1"),
                Step.at(deployment.orders, "delete from remittance where id = 3"));
        assertCommits("insert into parcel (id, paid) values (14, 1)", "insert into remittance (id, shop) values (6, 1)",
                "insert into parcel (id, paid) values (15, 6)");
        shop.rollback(unrelated);
        assertThat(deployment.orders.column("select id from parcel where paid > 0 order by id")).containsExactly("11",
                "14", "15");
    }

    @Test
    void changeBetweenSimilarValuesIsLocked() throws Exception {
        start("at");
        deployment.orders.execute("create table edition (id int primary key, code varchar(9)"
                + (dialect == Dialect.POSTGRESQL ? "" : " collate utf8mb4_nopad_bin") + " unique)",
                "insert into edition values (1, 'V1.10')");

        for (String similar : List.of("v1.10", "V1.1", "V1.10 ")) {
            String undecided = shop
                    .begin(Step.at(deployment.orders, "update edition set code = '" + similar + "' where id = 1"));
            assertThat(shop.scenario("", "Sessions.locked", "insert into edition (id, code) values (2, 'V1.10')"))
                    .as(similar).containsIgnoringCase("lock");
            assertThat(shop.rollback(undecided)).isEqualTo("Rollbacked");
        }
        assertThat(deployment.orders.column("select code from edition")).containsExactly("V1.10");
    }

    @Test
    void otherSpellingOfAPrimaryKeyIsLocked() throws Exception {
        start("at");
        if (dialect == Dialect.POSTGRESQL) {
            deployment.orders.execute(
                    "create collation caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false)");
        }
        deployment.orders.execute("create table entitlement (id varchar(9) collate "
                + (dialect == Dialect.POSTGRESQL ? "caseless" : "utf8mb4_general_ci") + " primary key, n int)",
                "insert into entitlement values ('A3', 1)");
        String undecided = shop.begin(Step.at(deployment.orders, "delete from entitlement where id = 'A3'"));

        assertThat(shop.scenario("", "Sessions.locked", "insert into entitlement (id, n) values ('a3', 2)"))
                .containsIgnoringCase("lock");

        assertThat(shop.rollback(undecided)).isEqualTo("Rollbacked");
        assertThat(deployment.orders.column("select id from entitlement")).containsExactly("A3");
    }

    @Test
    void prefixDoesNotHideASearch() throws Exception {
        start("xa");
        String search = write + " or id = ''";

        assertRefused(UNLOCKED, "begin", (dialect == Dialect.POSTGRESQL ? "explain analyze " : "analyze ") + search,
                "commit");
        if (dialect != Dialect.POSTGRESQL) {
            assertRefused("SET STATEMENT hides", "begin", "set statement max_statement_time = 5 for " + search,
                    "commit");
            assertRefused(UNLOCKED, "begin", write, "show tables where exists (select 1 from account)", "commit");
        }
    }

    @Test
    void xaBranchLocksEachParentOfItsRows() throws Exception {
        assumeTrue(dialect == Dialect.MARIADB);
        start("xa");
        deployment.orders.execute("create table depot (id int primary key)",
                "insert into depot values (1), (2), (3), (4)",
                "create table crate (id int primary key, hidden int invisible, home int, target int, note int,"
                        + " foreign key (home) references depot (id), foreign key (target) references depot (id))",
                "insert into crate values (1, 1, 1, 0)");
        Map<String, List<String>> lockedDepots = Map.of(
                "insert into crate values (2, 1, 3, 4)", List.of("1", "3"),
                "insert into crate (id, target) values (2, 2), (3, null), (4, 4)", List.of("2", "4"),
                "insert into crate set id = 2, home = 3", List.of("3"),
                "bound: insert into crate (note, id, home, target) values (?, ?, ?, ?) | 1,2,3,null", List.of("3"),
                "bound: insert into crate (id, home) values (?, ?) | 2,4 | 3,2", List.of("2", "4"),
                "bound: update crate c set note = ?, c.`home` = ? where id = ? | 3,2,1", List.of("2"),
                "update crate set note = 1 where id = 1 and home = 1", List.of());

        for (String write : lockedDepots.keySet()) {
            String xid = shop.begin();
            assertThat(shop.scenario(xid, "Sessions.proxied", "begin", write, "commit")).as(write).isEmpty();
            List<String> depots = new ArrayList<>(List.of("1", "2", "3", "4"));
            depots.removeAll(deployment.orders.column("select id from depot for update skip locked"));
            shop.rollback(xid);
            assertThat(depots).as(write).isEqualTo(lockedDepots.get(write));
        }
        for (String opaque : List.of("insert into crate (id, home) values (2, 1 + 1)",
                "insert into crate (id, home) values (2, 1.2)", "update crate set home = home + 1 where id = 1",
                "replace into crate (id, home) values (2, 1)",
                "insert into crate (id) values (1) on duplicate key update home = 2")) {
            assertRefused("ends at the prepare", "begin", "select id from depot where id = 4 for update", opaque,
                    "commit");
        }
    }

    @Test
    void xaStatementMayInsertTheParentOfItsRow() throws Exception {
        assumeTrue(dialect == Dialect.MARIADB);
        start("xa");
        deployment.orders.execute(
                "create table folder (id int primary key, parent int, foreign key (parent) references folder (id))");

        assertCommits("insert into folder values (1, null), (2, 1)");
        assertThat(deployment.orders.column("select parent from folder where id = 2")).containsExactly("1");
    }

    @Test
    void nativeFunctionOfAnExtensionNeedsADeclaration() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        start("xa");
        deployment.orders.execute("create extension pgstattuple", "create extension pgcrypto");

        assertRefused("pgstattuple " + UNLOCKED, "select pgstattuple('account')");
        assertCommits("select gen_salt('bf')");
    }

    @Test
    void neitherTextNorALabelHidesATable() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        start("xa");

        for (String read : List.of("select query_to_xml('select * from account', true, true, '')",
                "select table_to_xml('account', true, true, '')", "select balance as distinct from account")) {
            assertRefused(UNLOCKED, "begin", write, read, "commit");
        }
        assertCommits("select id is distinct from id, id is not distinct from id from region");
    }

    @Test
    void violationAmongSeveralStatementsCounts() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        start("xa");
        String insert = withId("insert into receipt (id, code) values (ID, ID)");
        assertRefused("has rejected a write", "begin", "plain: " + insert + "; " + insert, "commit");
    }

    @ParameterizedTest
    @ValueSource(strings = {"at", "xa"})
    void levelCannotChangeWithinALocalTransaction(String mode) throws Exception {
        assumeTrue(dialect == Dialect.MARIADB);
        start(mode);
        String change = mode.equals("at") ? READ_COMMITTED : "set session transaction isolation level read committed";
        assertRefused("would not apply to the running", "begin", "select count(*) from region", change, lock, "commit");
    }

    @Test
    void overflowCountsAsAViolation() throws Exception {
        start("at");
        assertRefused("has rejected a write", account.update(Integer.MAX_VALUE));
    }

    @Test
    void constraintWithoutALockableValueNeedsADeclaration() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        start("at");
        deployment.orders.execute(
                "create table tenancy (id int primary key, since int, till int, exclude using gist (int4range(since, till) with &&))",
                "create table nickname (id int primary key, code int unique nulls not distinct)");

        assertRefused("could accept a write", "insert into tenancy (id, since, till) values (1, 1, 2)");
        assertRefused("could accept a write", "insert into nickname (id) values (1)");
    }

    @Test
    void partialExpressionAndPrefixKeysAreLocked() throws Exception {
        start("at");
        deployment.orders.execute("create table handle (id int primary key, code varchar(9), active int)",
                "create unique index handle_code on handle "
                        + (dialect == Dialect.POSTGRESQL ? "(left(code, 2)) where active = 1" : "(code(2))"),
                "insert into handle values (1, 'abc', 1)");
        String undecided = shop.begin(Step.at(deployment.orders, "delete from handle where id = 1"));

        assertThat(shop.scenario("", "Sessions.locked", "insert into handle (id, code, active) values (2, 'abd', 1)"))
                .containsIgnoringCase("lock");
        assertCommits("insert into handle (id, code, active) values (3, 'acd', 1)");
        assertThat(shop.rollback(undecided)).isEqualTo("Rollbacked");
        assertThat(deployment.orders.column("select id from handle order by id")).containsExactly("1", "3");
    }

    @Test
    void rowsThatDependOnEachOtherAreRolledBack() throws Exception {
        start("at");
        deployment.orders.execute(
                "create table heading (id int primary key, parent int, place int unique, foreign key (parent) references heading (id))",
                "insert into heading values (1, null, 1), (2, null, 2), (3, null, 3)");
        String xid = shop.begin(Step.at(deployment.orders, "update heading set place = place - 1 where id < 4"),
                Step.at(deployment.orders,
                        "insert into heading (id, parent, place) values (6, null, 6), (4, 6, 4), (7, 4, 7), (5, 7, 5)"));

        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");
        assertThat(deployment.orders.column("select place from heading order by id")).containsExactly("1", "2", "3");
    }

    @Test
    void transactionalEffectsWithoutAnUndoLogAreRefused() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        start("at");
        assertRefused("function pg_notify", "begin", write, "select pg_notify('orders', 'paid')", "commit");
        assertRefused("large object", "begin", write, "blob", "commit");
    }

    @Test
    void autoCommitStatementDoesNotPassOnTheStateOfItsTransaction() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        try (Application strict = deployment.start("unshared-xa", Application.WITH_AGENT, "driver.mode=xa",
                "holdfast.agent.acceptSharedXaBranches=")) {
            shop = strict;
            assertRefused("would share the XA branch", "select set_config('shop.rate', '7', true)", write);
            assertRefused("would share the XA branch", write, "begin", "select now()", "commit");
            assertCommits(write);
        }
    }
}
