package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** A process that has never written an AT table does not use its undecided rows. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
@SuppressWarnings("NullAway.Init")
class SeataAgentAtTablesIT {

    private static final String REFUSED = "is read outside a global transaction";
    private static final AtomicInteger TABLES = new AtomicInteger();

    private static Server server;
    private static Application writer;
    private static Application reader;

    private final Dialect dialect;
    private final Database database;
    private final String table = "payout" + TABLES.incrementAndGet();
    private final String read = "select * from " + table;

    SeataAgentAtTablesIT(Dialect dialect) throws Exception {
        this.dialect = dialect;
        database = dialect.database("orders");
        database.execute("create table " + table + " (id int primary key)");
    }

    @BeforeParameterizedClassInvocation
    static void start(Dialect dialect) throws Exception {
        server = Server.launch("seata.acceptedRisks: [legacy-postgres]");
        writer = launch(dialect, "writer", "at");
        reader = launch(dialect, "reader", "none");
    }

    @AfterParameterizedClassInvocation
    static void stop(Dialect dialect) throws Exception {
        reader.close();
        writer.close();
        server.close();
    }

    private static Application launch(Dialect dialect, String name, String mode) throws Exception {
        return new Application(ClientVersion.SELECTED, name, dialect, List.of(server), Application.WITH_AGENT,
                "driver.mode=" + mode, "holdfast.agent.unlockedTables=report_of",
                "holdfast.agent.uncommittedReads=payout_page,shown", "holdfast.agent.ownedTables=instalment:loan");
    }

    private static String outside(Application application, String... steps) {
        return application.scenario("", "Sessions.unproxied", steps);
    }

    private String writeUndecided() {
        String xid = writer.begin();
        assertThat(writer.scenario(xid, "Sessions.proxied", "insert into " + table + " (id) values (1)")).isEmpty();
        return xid;
    }

    private void createFunction(String name, String query) throws Exception {
        database.execute(dialect == Dialect.POSTGRESQL
                ? "create function " + name + "() returns bigint stable language sql as $$ " + query + " $$"
                : "create function " + name + "() returns bigint reads sql data return (" + query + ")");
    }

    @Test
    void pollerIsRefusedFromTheFirstWriteOn() {
        assertThat(outside(reader, read)).isEmpty();
        String xid = writeUndecided();

        assertThat(outside(reader, read)).contains(table + " " + REFUSED);
        assertThat(outside(reader, "delete from " + table)).contains("depends on rows of the AT table");
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
    }

    @Test
    void taskThatIsRefusedAfterItsCommitIsAnIncident() {
        String xid = writeUndecided();
        writer.scenario(xid, "Handoffs.run", "forget:gate:write", "delete from " + table + " where id = 1");
        assertThat(writer.commit(xid)).isEqualTo("Committed");

        assertThat(writer.scenario("", "Handoffs.release")).contains("depends on rows of the AT table");

        eventually(() -> assertThat(server.output()).contains(xid + ":late:refused"));
    }

    @Test
    void tableThatIsOnlyLockedAdmitsOnlyPlainReads() throws Exception {
        database.execute("insert into " + table + " values (1)");
        String lock = read + " where id = 1 for update";
        assertThat(outside(reader, lock)).isEmpty();
        String xid = writer.begin();
        assertThat(writer.scenario(xid, "Sessions.proxied", "begin", lock, "commit")).isEmpty();

        assertThat(outside(reader, lock)).contains("its own @GlobalLock");
        assertThat(outside(reader, "delete from " + table)).contains("depends on rows of the AT table");
        assertThat(outside(reader, "exists: " + read)).isEmpty();
        assertThat(writer.commit(xid)).isEqualTo("Committed");
    }

    @Test
    void undecidedDuplicateIsNotPresentedAsOne() throws Exception {
        String insert = "insert into " + table + " (id) values (1)";
        String xid = writeUndecided();

        assertThat(outside(reader, insert)).contains("the conflicting row may be rolled back");
        for (String sql : List.of("truncate table " + table, dialect == Dialect.POSTGRESQL
                ? insert + " on conflict do nothing"
                : insert.replace("into", "ignore into"))) {
            assertThat(outside(reader, sql)).contains("depends on rows of the AT table");
        }
        assertThat(outside(reader, insert.replace("(1)", "(2)"))).isEmpty();
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
        assertThat(database.column(read)).containsExactly("2");
    }

    @Test
    void migrationCanDefineCodeButNotCopyRows() {
        String xid = writeUndecided();
        String body = "begin delete from " + table + "; delete from " + table + "; end";

        assertThat(outside(reader, "create view " + table + "_view as " + read, "create procedure purge_payouts() "
                + (dialect == Dialect.POSTGRESQL ? "language plpgsql as $$ " + body + " $$" : body))).isEmpty();
        assertThat(outside(reader, "create table " + table + "_copy as " + read)).contains(REFUSED);
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
    }

    @Test
    void refusedBranchLeavesNoAtTable() throws Exception {
        String insert = "insert into " + table + " (id) values (1)";
        String xid = writer.begin();
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
        assertThat(writer.scenario(xid, "Sessions.proxied", insert)).isNotEmpty();

        assertThat(outside(reader, insert, "exists: " + read, "delete from " + table)).isEmpty();
    }

    @Test
    void deferredDuplicateIsNotPresentedAsOne() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        database.execute("alter table " + table + " add request int default 7 unique deferrable initially deferred");
        String xid = writeUndecided();

        assertThat(outside(reader, "begin", "insert into " + table + " (id) values (2)", "commit"))
                .contains("the conflicting row may be rolled back");
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
    }

    @Test
    void queriesWithoutTheirKeywordAreChecked() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        database.execute(
                "create function first_of() returns int language plpgsql as $$ declare n int; begin n := id from "
                        + table + "; return n; end $$");
        String xid = writeUndecided();

        for (String sql : List.of("with v(n) as (values (1)) update %s set id = 2 from v where id = n",
                "with v(n) as (values (1)) delete from %s using v where id = n", "with x as (table %s) table x",
                "select first_of()", "explain analyze delete from %s")) {
            assertThat(outside(reader, sql.formatted(table))).as(sql).contains("AT table " + table);
        }
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
    }

    @Test
    void partitionAndParentShareTheirRows() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        for (String written : List.of("", "_part")) {
            String parent = table + "_of" + written.length();
            database.execute("create table " + parent + " (id int primary key) partition by range (id)",
                    "create table " + parent + "_part partition of " + parent + " default");
            String xid = writer.begin();
            assertThat(writer.scenario(xid, "Sessions.proxied", "insert into " + parent + written + " (id) values (1)"))
                    .isEmpty();

            for (String name : List.of(parent, parent + "_part")) {
                assertThat(outside(reader, "select * from " + name)).contains(REFUSED);
                assertThat(outside(reader, "insert into " + name + " values (1)")).contains("may be rolled back");
            }
            assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
        }
    }

    @Test
    void prefixOrBlockDoesNotHideAStatement() throws Exception {
        createFunction("size_of", "select count(*) from " + table);
        String xid = writeUndecided();

        for (String sql : dialect == Dialect.POSTGRESQL
                ? List.of("create table snapshot as table %s")
                : List.of("set statement innodb_lock_wait_timeout = 2 for update %s set id = 2",
                        "begin not atomic update %s set id = 2; end", "if 1 then delete from %s; end if",
                        "analyze delete from %s", "set @size = size_of()")) {
            assertThat(outside(reader, sql.formatted(table))).as(sql).contains("AT table " + table);
        }
        assertThat(outside(reader, "create index on_id on " + table + " (id)",
                (dialect == Dialect.POSTGRESQL ? "analyze " : "analyze table ") + table)).isEmpty();
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
    }

    @Test
    void insertionBypassesNeitherAnOwnerNorTheLimitToPlainReads() throws Exception {
        database.execute("create table shown (id int primary key)", "create table loan (id int primary key)",
                "create table instalment (id int primary key)", "insert into loan values (1)");
        createFunction("shown_rows", "select count(*) from shown");
        String xid = writer.begin();
        assertThat(writer.scenario(xid, "Sessions.proxied", "begin", "select id from loan where id = 1 for update",
                "insert into shown (id) values (1)", "commit")).isEmpty();

        assertThat(outside(reader, "select shown_rows()")).isEmpty();
        assertThat(outside(reader, "insert into " + table + " values (shown_rows())")).contains("AT table shown");
        assertThat(outside(reader, "insert into instalment values (1)")).contains("AT table loan");
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
    }

    @Test
    void processThatHasSeenAnOutageLearnsOfLaterTables() throws Exception {
        database.execute("create table " + table + "_rate (id int)", "create table " + table + "_fee (id int)");
        assertThat(outside(reader, read + "_rate")).isEmpty();
        server.kill();
        try {
            assertThat(outside(reader, read + "_fee")).isEmpty();
        } finally {
            server.revive();
            server.awaitReady();
        }
        eventually(() -> writer.rollback(writer.begin()));
        eventually(() -> reader.rollback(reader.begin()));
        String xid = writeUndecided();

        assertThat(outside(reader, read)).contains(REFUSED);
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
    }

    @Test
    void readOfANewTableByAnIsolatedProcessIsAnIncident() throws Exception {
        database.execute("create table " + table + "_rate (id int)");
        List<Server> nodes = Server.launchCluster(3);
        Server edge = nodes.getLast();
        try (Application shop = new Application(ClientVersion.SELECTED, "shop", dialect, nodes.subList(0, 2),
                Application.WITH_AGENT, "driver.mode=at");
                Application relay = new Application(ClientVersion.SELECTED, "relay", dialect, List.of(edge),
                        Application.WITH_AGENT, "driver.mode=none", "holdfast.agent.unlockedTables=report_of")) {
            eventually(() -> assertThat(outside(relay, read + "_rate")).isEmpty());
            edge.kill();
            eventually(() -> shop.rollback(shop.begin()));
            String xid = shop.begin();
            assertThat(shop.scenario(xid, "Sessions.proxied", "insert into " + table + " (id) values (1)")).isEmpty();
            assertThat(outside(relay, read + "_rate", "exists: " + read)).isEmpty();
            assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");
            edge.revive();

            eventually(() -> assertThat(nodes.getFirst().get("transactions?state=CANCELLING").findValuesAsText("gid"))
                    .filteredOn(gid -> gid.startsWith("usage-relay-")).singleElement().asString()
                    .startsWith("usage-relay-orders-" + table + ":late:"));
            assertThat(outside(relay, read)).contains(REFUSED);
        } finally {
            nodes.forEach(Server::close);
        }
    }

    @Test
    void lockingReadCannotTakeTheTableOfAnAction() {
        String xid = writer.begin();
        assertThat(writer.scenario(xid, "Sessions.unproxied", "mode: TCC", "insert into " + table + " values (1)"))
                .isEmpty();

        assertThat(writer.scenario(xid, "Sessions.proxied", read + " where id = 1 for update"))
                .contains("one mode per table");
        assertThat(outside(reader, "delete from " + table)).isEmpty();
        writer.rollback(xid);
    }

    @Test
    void viewsAndRoutinesAreFollowedToTheirTables() throws Exception {
        database.execute("create view " + table + "_inner as " + read,
                "create view " + table + "_outer as select * from " + table + "_inner",
                "create view payout_page as " + read, "create table " + table + "_rate (id int)",
                "create view " + table + "_rates as " + read + "_rate");
        createFunction("count_of", "select count(*) from " + table + "_outer");
        createFunction("report_of", "select count(*) from " + table);
        createFunction("rate_of", "select count(*) from " + table + "_rates");
        String xid = writeUndecided();

        assertThat(outside(reader, read + "_outer")).contains(REFUSED + " through " + table + "_outer");
        assertThat(outside(reader, "select count_of()")).contains(REFUSED + " through count_of");
        assertThat(outside(reader, "select * from payout_page", read + "_rates", "select report_of(), rate_of()"))
                .isEmpty();
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
    }

    @Test
    void proceduresCannotHideTheirTables() throws Exception {
        boolean isPostgres = dialect == Dialect.POSTGRESQL;
        String form = isPostgres
                ? "create procedure %s() language plpgsql as $$ begin %s; end $$"
                : "create procedure %s() begin %s; end";
        database.execute(form.formatted("sweep", "delete from " + table),
                form.formatted("build",
                        isPostgres ? "execute 'select 1'" : "prepare built from 'select 1'; execute built"));
        String xid = writeUndecided();

        assertThat(outside(reader, "call sweep()")).contains("through sweep depends on rows of the AT table " + table);
        assertThat(outside(reader, "call build()")).contains("is hidden or builds SQL");
        assertThat(database.column(read)).containsExactly("1");
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
    }

    @Test
    void blocksAndPreparedStatementsCannotHideTheirTables() throws Exception {
        String xid = writeUndecided();

        if (dialect == Dialect.POSTGRESQL) {
            for (String block : List.of("do $body$ begin delete from %s; end $body$",
                    "do 'begin perform ''x'' from %s; end'")) {
                assertThat(outside(reader, block.formatted(table))).contains("AT table " + table);
            }
            assertThat(outside(reader,
                    "do $$ begin if true then alter table " + table + " set (fillfactor = 90); end if; end $$"))
                    .isEmpty();
        } else {
            for (String definition : List.of("create view %s_view as select 1",
                    "create procedure %s_job() begin if 1 then select case when 1 then 2 end; end if; end")) {
                assertThat(outside(reader, definition.formatted(table) + "; delete from " + table))
                        .contains("AT table " + table);
            }
        }
        assertThat(outside(reader, "execute sweep")).contains("is hidden or builds SQL");
        assertThat(database.column(read)).containsExactly("1");
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
    }

    @Test
    void escapedNameAndRefreshCannotHideTheirTables() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        database.execute("create materialized view " + table + "_totals as " + read);
        String xid = writeUndecided();

        assertThat(outside(reader, "delete from U&\"" + table + "\"")).contains("Unicode escapes");
        assertThat(outside(reader, "refresh materialized view public." + table + "_totals with data"))
                .contains(REFUSED);
        assertThat(database.column(read + "_totals")).isEmpty();
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
    }

    @Test
    void diagnosticsDoNotHideAView() throws Exception {
        assumeTrue(dialect == Dialect.MARIADB, "on MySQL, a query of the driver resets ROW_COUNT()");
        database.execute("create view " + table + "_view as " + read, "create table " + table + "_log (n int)");
        String xid = writeUndecided();
        String log = "insert into " + table + "_log values ";

        assertThat(outside(reader, log + "(7), (7)", log + "(row_count())", "exists: " + read + "_log where n = 2"))
                .isEmpty();
        assertThat(outside(reader, "select row_count() from " + table + "_view")).contains(REFUSED);
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
    }

    @Test
    void triggerIsFollowedForItsEvent() throws Exception {
        String request = table + "_request";
        String body = "begin update " + table + " set id = id + 1; ";
        String trigger = "create trigger " + request + " after insert on " + request + " for each row ";
        database.execute("create table " + request + " (id int)",
                "create view " + request + "s as select * from " + request);
        if (dialect == Dialect.POSTGRESQL) {
            database.execute(
                    "create function shift() returns trigger language plpgsql as $$ " + body + "return new; end $$");
        }
        database.execute(trigger + (dialect == Dialect.POSTGRESQL ? "execute function shift()" : body + "end"));
        String xid = writeUndecided();

        for (String target : List.of(request, request + "s")) {
            assertThat(outside(reader, "insert into " + target + " values (1)"))
                    .contains("through " + target + " depends on rows of the AT table " + table);
        }
        assertThat(outside(reader, read + "_request", "update " + request + " set id = 2", "delete from " + request))
                .isEmpty();
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
    }

    @Test
    void cascadeIsFollowedToItsChildren() throws Exception {
        String parent = table + "_payee";
        database.execute("create table " + parent + " (id int primary key, name int)",
                "alter table " + table + " add payee int",
                "alter table " + table + " add foreign key (payee) references " + parent
                        + " (id) on delete cascade on update cascade");
        String xid = writeUndecided();

        for (String sql : List.of("delete from %s", "update %s set name = 1, id = 2")) {
            assertThat(outside(reader, sql.formatted(parent))).as(sql).contains("AT table " + table + ",");
        }
        assertThat(outside(reader, "insert into " + parent + " values (1, 1)",
                "update " + parent + " p set name = 2 where p.id = 1")).isEmpty();
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
    }

    @Test
    void cascadeFromAnotherDatabaseIsRefused() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        String customer = "billing." + table + "_customer";
        String payee = table + "_payee";
        database.execute("create table " + customer + " (id int primary key)",
                "create table " + payee + " (id int primary key references " + customer + " (id) on delete cascade)",
                "alter table " + table + " add payee int references " + payee + " (id) on delete cascade");

        eventually(() -> {
            assertThat(writer.rollback(writeUndecided())).isEqualTo("Rollbacked");
            assertThat(outside(reader, "delete from " + customer)).contains("AT table " + table + "_customer");
        });
        assertThat(outside(reader, "insert into " + customer + " values (1)", "exists: select * from " + customer))
                .isEmpty();
    }

    @Test
    void federatedTableHasToBeDeclared() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        assumeTrue(Files.exists(Path.of(database.column("select @@plugin_dir").getFirst(), "ha_federatedx.so")),
                "needs the engine from the package mariadb-server");
        database.execute("install soname 'ha_federatedx'", "create table " + table + "_link (id int) engine = federated"
                + " connection = 'mysql://root@" + database.column("select concat('127.0.0.1:', @@port)").getFirst()
                + "/orders/" + table + "'", "create view " + table + "_view as " + read + "_link");

        for (String sql : List.of(read + "_link", read + "_view", "delete from " + table + "_link")) {
            assertThat(outside(reader, sql)).as(sql).contains("keeps its rows in another database");
        }
    }

    @Test
    void policiesRulesDefaultsAndForeignTablesAreFollowed() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        createFunction("number_of", "select count(*) from " + table);
        database.execute("create table guarded (id int)", "create policy paid on guarded using (id in (" + read + "))",
                "create table ruled (id int)", "create rule also as on delete to ruled do also delete from " + table,
                "create table queued (id int, n bigint default number_of())", "create foreign data wrapper link",
                "create server remote foreign data wrapper link options (dbname 'orders')",
                "create foreign table linked (id int) server remote options (table_name '" + table + "')");
        String xid = writeUndecided();

        for (String sql : List.of("table guarded", "delete from ruled", "insert into queued (id) values (1)",
                "table linked")) {
            assertThat(outside(reader, sql)).as(sql).contains("AT table " + table);
        }
        assertThat(outside(reader, "table ruled", "table queued")).isEmpty();
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
    }

    @Test
    void firstTableWaitsForAProcessThatReliesOnHavingNone() throws Exception {
        try (RawClient agent = RawClient.java(server, "reports")) {
            long start = System.nanoTime();
            agent.call(Requests.atTables("UNLOCKED", "jdbc:mysql://db/", "reports", ""));
            String response = agent.call(Requests.atWrite("jdbc:mysql://db/", "reports", "first")).error();

            assertThat(Duration.ofNanos(System.nanoTime() - start).plusMillis(Long.parseLong(response.split("\n")[1])))
                    .isGreaterThan(Duration.ofMillis(3_500));
        }
    }

    @Test
    void otherModeOfAnotherProcessCannotUseTheTable() throws Exception {
        database.execute("create view " + table + "_view as " + read);
        String lock = read + " where id = 1 for update";
        String xid = writeUndecided();

        for (String sql : List.of(lock, read + "_view", "insert into " + table + " values (2)")) {
            String other = reader.begin();
            assertThat(reader.scenario(other, "Sessions.unproxied", "mode: TCC", sql))
                    .contains("both in AT mode and by a TCC or Saga action");
            reader.rollback(other);
        }
        if (ClientVersion.SELECTED.isAtLeast("1.5")) {
            try (Application payouts = launch(dialect, "payouts", "xa")) {
                String other = payouts.begin();
                assertThat(payouts.scenario(other, "Sessions.proxied", "begin", lock, "rollback"))
                        .contains("both in AT mode and by an XA branch");
                assertThatThrownBy(() -> payouts.commit(other)).hasMessageContaining("cannot commit");
            }
        }
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
    }

    @Test
    void listBeyondItsLimitCoversAllTables() throws Exception {
        try (RawClient agent = RawClient.java(server, "shards")) {
            assertThat(agent.call(Requests.atWrite("jdbc:mysql://db/", "billing", "first")).error())
                    .endsWith("\nWfirst\n");
            for (int i = 0; i < 130; i++) {
                agent.call(Requests.atWrite("jdbc:mysql://db/", "billing", "x".repeat(240) + i));
            }

            assertThat(agent.call(Requests.atWrite("jdbc:mysql://db/", "billing", "last")).error()).endsWith("\n*");
            assertThat(agent.call(Requests.atWrite("jdbc:mysql://db/", "other", "last")).error())
                    .endsWith("\nWlast\n").doesNotContain("first");
        }
    }

    @Test
    void serversShareAListUnlessAllAliasesAreListed() throws Exception {
        try (RawClient agent = RawClient.java(server, "teams")) {
            agent.call(Requests.atWrite("jdbc:mysql://a/", "app", "wallet"));
            assertThat(agent.call(Requests.atWrite("jdbc:mysql://b/", "app", "cart")).error()).contains("wallet");
        }
        try (Server strict = Server.launch("""
                seata.acceptedRisks: [unlisted-aliases]
                seata.resourceAliases: ["jdbc:mysql://a/app jdbc:mysql://replica/copy"]
                """).awaitReady(); RawClient agent = RawClient.java(strict, "teams")) {
            agent.call(Requests.atWrite("jdbc:mysql://a:3306/", "app", "wallet"));
            assertThat(agent.call(Requests.atWrite("jdbc:mysql://b/", "app", "cart")).error()).endsWith("\nWcart\n")
                    .doesNotContain("wallet");
            assertThat(agent.call(Requests.atTables("UNLOCKED", "jdbc:mysql://replica/", "copy", "cart")).error())
                    .contains("wallet").doesNotContain("cart");
        }
    }

    @Test
    void listOutlastsANewAlias() throws Exception {
        for (String risks : List.of("seata.acceptedRisks: []\n", "seata.acceptedRisks: [unlisted-aliases]\n")) {
            try (Server changed = Server.launch(risks).awaitReady()) {
                try (RawClient agent = RawClient.java(changed, "teams")) {
                    agent.call(Requests.atWrite("jdbc:mysql://primary/", "shop", "wallet"));
                }
                changed.restartWith(
                        risks + "seata.resourceAliases: [\"jdbc:mysql://primary/shop jdbc:mysql://a/copy\"]");
                try (RawClient agent = RawClient.java(changed.awaitReady(), "teams")) {
                    assertThat(agent.call(Requests.atTables("UNLOCKED", "jdbc:mysql://a/", "copy", "cart")).error())
                            .as(risks).contains("wallet");
                    assertThat(
                            agent.call(Requests.atTables("UNLOCKED", "jdbc:mysql://primary/", "shop", "cart")).error())
                            .as(risks).contains("wallet");
                }
            }
        }
    }

    @Test
    void listOutlastsAChangeOfTheRisk() throws Exception {
        List<String> risks = List.of("seata.acceptedRisks: []\n", "seata.acceptedRisks: [unlisted-aliases]\n");
        for (List<String> change : List.of(risks, risks.reversed())) {
            try (Server changed = Server.launch(change.getFirst()).awaitReady()) {
                try (RawClient agent = RawClient.java(changed, "teams")) {
                    agent.call(Requests.atWrite("jdbc:mysql://primary/", "shop", "wallet"));
                }
                changed.restartWith(change.getLast());
                try (RawClient agent = RawClient.java(changed.awaitReady(), "teams")) {
                    assertThat(
                            agent.call(Requests.atTables("UNLOCKED", "jdbc:mysql://primary/", "shop", "cart")).error())
                            .as(change.getLast()).contains("wallet");
                }
            }
        }
    }

    @Test
    void writerRepeatsItsTablesToANewServer() throws Exception {
        assertThat(writer.rollback(writeUndecided())).isEqualTo("Rollbacked");
        server.restartWithoutData();
        eventually(() -> writer.rollback(writer.begin()));
        eventually(() -> reader.rollback(reader.begin()));

        String xid = writeUndecided();

        assertThat(outside(reader, read)).contains(REFUSED);
        assertThat(writer.rollback(xid)).isEqualTo("Rollbacked");
    }

    @Test
    void knowledgeOutlastsAnOutageAndARestart() throws Exception {
        database.execute("create table " + table + "_rate (id int)", "create table " + table + "_fee (id int)");
        assertThat(writer.commit(writeUndecided())).isEqualTo("Committed");
        assertThat(outside(reader, read + "_rate")).isEmpty();
        try (Application uninformed = launch(dialect, "late", "none")) {
            server.kill();
            try {
                assertThat(outside(reader, read + "_fee")).isEmpty();
                assertThat(outside(reader, read)).contains(REFUSED);
                assertThat(outside(uninformed, read)).contains("has not named the AT tables of", "/orders");
            } finally {
                server.revive();
                server.awaitReady();
            }
            eventually(() -> assertThat(outside(uninformed, read)).contains(REFUSED));
        }
        eventually(() -> writer.rollback(writer.begin()));
        eventually(() -> reader.rollback(reader.begin()));
    }
}
