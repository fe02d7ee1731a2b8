package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.sql.Connection;
import java.util.List;
import org.jspecify.annotations.Nullable;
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
class SeataAgentIsolationIT extends IsolationFixture {

    SeataAgentIsolationIT(Dialect dialect) throws Exception {
        super(dialect);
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
        deployment.orders.execute("drop function if exists total", "create function total() returns bigint "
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

    @ParameterizedTest
    @ValueSource(strings = {"at", "xa"})
    void levelCannotChangeWithinALocalTransaction(String mode) throws Exception {
        assumeTrue(dialect.hasInnoDb());
        start(mode);
        String change = mode.equals("at") ? READ_COMMITTED : "set session transaction isolation level read committed";
        assertRefused("would not apply to the running", "begin", "select count(*) from region", change, lock, "commit");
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
