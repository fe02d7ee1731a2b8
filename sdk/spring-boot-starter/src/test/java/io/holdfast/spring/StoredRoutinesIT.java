package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.client.Holdfast;
import io.holdfast.spring.TransactionalCallerTest.Shop;
import io.holdfast.spring.internal.jdbc.WritingFunctions;
import io.holdfast.testkit.component.MariaDbServer;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Routines write and commit although the SQL of their caller does not show it. */
class StoredRoutinesIT {

    abstract static class Unobserved {
        private final DataSource database;

        Unobserved(DataSource database) {
            this.database = database;
        }

        Integer query(String sql) {
            return Objects.requireNonNull(new JdbcTemplate(database).queryForObject(sql, Integer.class));
        }
    }

    static class Bumping extends Unobserved {
        Bumping(DataSource database) {
            super(database);
        }

        @GlobalTransaction
        public Integer order() {
            return query("select bump()");
        }
    }

    static class Peeking extends Unobserved {
        Peeking(DataSource database) {
            super(database);
        }

        @GlobalTransaction
        public Integer order() {
            return query("select peek()");
        }
    }

    @Test
    void postgresFunctionsAreClassifiedWithoutTheirComments() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start()) {
            DataSource database = postgres.getPostgresDatabase();
            List.of("create table orders as select 1 as id",
                    "create function bump() returns int language sql as $$update orders -- the buyer's row\n set id = 2 returning id$$",
                    "create view claimed as select id from orders for update",
                    "create table audit (id int)", "create table claims (id int)",
                    "create function on_claim() returns trigger language plpgsql as $$begin perform 1 from orders for update; return new; end$$",
                    "create trigger claiming before insert on claims for each row execute function on_claim()",
                    "create function built() returns int language plpgsql as $$begin execute 'upd' || 'ate orders set id = 3'; return 1; end$$",
                    "create function counted() returns int language plpgsql as $$declare n int; begin execute 'select count(*) from orders' into n; return n; end$$",
                    "create function warns() returns int language plpgsql as $$begin raise notice 'cannot update order: id is not set'; return 1; end$$",
                    "create view bumping as select bump()", "create view nested as select * from bumping",
                    "create function escaped() returns int language plpgsql as $$begin raise notice E'can\\'t'; insert into audit values (1); raise notice 'done'; return 1; end$$",
                    "create function quoted() returns int language plpgsql as $$begin raise notice $m$can't$m$; insert into audit values (1); raise notice 'done'; return 1; end$$",
                    "create function setting() returns text language sql as $$select current_setting('app.tenant', true)$$",
                    "create function tenant() returns text language sql as $$select setting()$$",
                    "create policy by_tenant on audit using (id::text = tenant())",
                    "create policy by_shop on claims using (id::text = current_setting('app.shop', true))",
                    "create function \"Post-Entry\"() returns int language sql as $$select bump()$$",
                    "create function site() returns text language sql as $$select current_setting('app.site', true)$$",
                    "create table visits (clerk text default current_setting('app.clerk', true), n int, twice int generated always as (2 * n) stored)",
                    "create function rebuilt() returns int language plpgsql as $$begin create table closing as select 1 as id; return 1; end$$",
                    "create function reported() returns int language plpgsql as $$declare n int; begin execute 'select count(*) from orders where length($1) > 0' into n using 'delete'; return n; end$$",
                    "create procedure lookup(inout n int) language plpgsql as $$begin select max(id) into n from orders; end$$",
                    "create procedure viewing() language plpgsql as $$begin perform * from nested; end$$",
                    "create procedure clearing() language sql as $$delete from audit$$",
                    "create function dispatch(h text) returns int language plpgsql as $$declare n int; begin execute format('select %I()', h) into n; return n; end$$",
                    "create function evaluate(q text) returns int language plpgsql as $$declare n int; begin execute q into n; return n; end$$",
                    "create table scans as select lo_from_bytea(0, 'old') as content",
                    "create function via_view() returns int language sql as $$select * from nested$$",
                    "create function rescan() returns int language sql stable as $$select lowrite(lo_open(content, 131072), 'new') from scans$$",
                    "create schema other",
                    "create function peek() returns int language sql as $$select id from orders -- callers insert into orders\n$$")
                    .forEach(new JdbcTemplate(database)::execute);
            Banks.on(database, Bumping.class).withConfiguration(AutoConfigurations.of(JoiningAutoConfiguration.class))
                    .run(context -> assertThat(context).getFailure().hasStackTraceContaining("T13"));
            Banks.on(database, Peeking.class).withConfiguration(AutoConfigurations.of(JoiningAutoConfiguration.class))
                    .run(context -> assertThat(context.getBean(Peeking.class).order()).isOne());
            Banks.on(database, Shop.class, Banks.Bank.class).withPropertyValues("holdfast.fence.create=always")
                    .withBean(JdbcTemplate.class, () -> new JdbcTemplate(database))
                    .run(context -> {
                        Shop shop = context.getBean(Shop.class);
                        JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);

                        for (String write : List.of("select bump()", "select built()", "select * from nested",
                                "call viewing()", "call clearing()", "call lookup(bump())",
                                "call lookup(0); call clearing()", "select dispatch('bump')",
                                "select evaluate('select bump()')", "select escaped()", "select quoted()",
                                "select via_view()", "select rescan()", "SELECT LO_UNLINK(content) FROM scans",
                                "select rebuilt()", "select bump /* again */ ()",
                                "select \"Post-Entry\"()")) {
                            assertThatThrownBy(() -> shop.global(() -> jdbc.execute(write)), write)
                                    .hasMessageContaining("T13");
                        }
                        for (String read : List.of("select peek()", "select counted()", "select warns()",
                                "select reported()", "call lookup(0)",
                                "select 1 -- replaces bump()")) {
                            shop.global(() -> assertThat(jdbc.queryForObject(read, Integer.class)).isEqualTo(1));
                        }
                        assertThatThrownBy(() -> shop
                                .global(() -> shop.local(() -> jdbc.queryForObject("select content from scans",
                                        (row, number) -> row.getBlob(1).setBytes(1, new byte[]{1})))))
                                .hasMessageContaining("T13");
                        Map.of("search_path = other, public", "search path other, public", "app.tenant = 'a'",
                                "a value of app.tenant", "app.shop = 'a'", "a value of app.shop", "app.site = 'a'",
                                "a value of app.site", "app.clerk = 'a'", "a value of app.clerk")
                                .forEach((setting, named) -> assertThatThrownBy(() -> shop.local(() -> {
                                    jdbc.execute("set local " + setting);
                                    context.getBean(Holdfast.class).tcc()
                                            .and(context.getBean(Banks.Money.class)::hold, 1).run().get();
                                })).hasStackTraceContaining("has switched to " + named));
                        assertListenerCannotWriteAfterItsTcc(context, "select bump()");
                        assertListenerCannotWriteAfterItsTcc(context, "select * from claimed");
                        assertListenerCannotWriteAfterItsTcc(context, "insert into claims values (1)");
                        writeAroundTcc(context, "insert into audit values (1)");
                        assertThat(jdbc.queryForList("select id from orders", Integer.class)).containsExactly(9);
                    });
        }
    }

    @Test
    void hiddenWritesAndCommitsAreRefused() throws Exception {
        MariaDbServer.require();
        try (MariaDbServer server = MariaDbServer.start()) {
            new JdbcTemplate(new DriverManagerDataSource(server.url("mysql"))).execute("create database bank");
            DataSource database = new DriverManagerDataSource(server.url("bank"));
            List.of("create table orders (id int, note text)",
                    "create function save() returns int begin insert into orders values (1, ''); return 1; end",
                    "create function claim() returns int return (select max(id) from orders for update)",
                    "create view claimed as select id from orders for update",
                    "create view nested as select id from claimed", "create view calling as select claim() as id",
                    "create view listed as select id from orders", "create table claims (id int)",
                    "create trigger claiming before insert on claims for each row set new.id = claim()",
                    "create table visits (clerk text)",
                    "create trigger visiting before insert on visits for each row begin set @step = 1; set new.clerk = concat(@Clerk, @step); end",
                    "create function indirectly() returns int return save()",
                    "create function terse() returns int begin insert low_priority orders values (1, ''); return 1; end",
                    "create function purging() returns int begin delete o.* from orders o; return 1; end",
                    "create procedure replacing() replace orders set id = 1",
                    "create function bare() returns int begin call replacing; return 1; end",
                    "create function used() returns int return (select count(*) from orders)",
                    "create view usage_of as select id, (select count(*) from claims) as used from orders",
                    "create view saving as select save() as id",
                    "create function twice(n int) returns int begin # never insert into orders\n return 2 * n; end",
                    "create procedure committing() begin if true then # it's time\n commit; end if; end",
                    "create procedure indirect() begin insert into orders values (2, ''); call `committing`(); end",
                    "create procedure plain() begin insert into orders values (case when true then truncate(3.1, 0) end, '; commit'); end")
                    .forEach(new JdbcTemplate(database)::execute);
            assertThePreviousResultSurvivesTheCheck(server.url("mysql"));
            try (Connection connection = database.getConnection()) {
                assertThat(List.of("select used() from orders for update", "select used from usage_of for update",
                        "update orders set id = 1 where used() < 1", "select claim() from listed for update",
                        "update orders set id = twice(1)"))
                        .map(sql -> WritingFunctions.readSnapshotIn(sql, connection))
                        .containsExactly(true, true, true, false, false);
            }
            Banks.on(database, Shop.class, Banks.Bank.class).withPropertyValues("holdfast.fence.create=always")
                    .run(context -> assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                        new JdbcTemplate(database).execute("set @step = 2, @clerk = 'a'");
                        context.getBean(Banks.Money.class).hold(1);
                    })).hasMessageContaining("a value of @clerk"));
            AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
                @Override
                protected Object determineCurrentLookupKey() {
                    return "a";
                }
            };
            router.setTargetDataSources(Map.of("a", database));
            router.afterPropertiesSet();
            Banks.on(new LazyConnectionDataSourceProxy(router), Shop.class, Banks.Bank.class)
                    .withPropertyValues("holdfast.fence.create=always")
                    .withBean(JdbcTemplate.class, () -> new JdbcTemplate(database))
                    .withConfiguration(AutoConfigurations.of(RoutingAutoConfiguration.class)).run(context -> {
                        Shop shop = context.getBean(Shop.class);
                        JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
                        JdbcTemplate observed = context.getBean(JdbcTemplate.class);

                        assertThatThrownBy(
                                () -> shop.global(() -> shop.local(() -> jdbc.queryForList("select save()"))))
                                .hasMessageContaining("T13");
                        assertThatThrownBy(() -> shop.order(() -> jdbc.execute("{call bank.indirect()}")))
                                .hasMessageContaining("in procedure committing");
                        for (String write : List.of("select save()", "select terse()", "select purging()",
                                "select bare()", "select `Indirectly` ()", "select * from saving",
                                "set statement max_statement_time=5 for insert into orders values (4, '')")) {
                            assertThatThrownBy(() -> shop.global(() -> observed.execute(write)))
                                    .hasMessageContaining("T13");
                        }
                        shop.global(() -> assertThat(observed.queryForObject("select twice(2)", Integer.class))
                                .isEqualTo(4));
                        for (String commit : List.of("set statement max_statement_time=5 for truncate orders",
                                "set foreign_key_checks=1, autocommit=1", "/*!40000 alter table orders disable keys */",
                                "create temporary sequence ids", "analyze local table orders")) {
                            assertThatThrownBy(() -> shop.order(() -> jdbc.execute(commit)))
                                    .hasMessageContaining("would commit");
                        }
                        jdbc.execute("create table account as select 100 as free, 0 as held, 0 as spent");
                        assertThatThrownBy(() -> shop.order(() -> {
                            jdbc.queryForList("select sql_calc_found_rows id from orders limit 1");
                            context.getBean(Banks.Money.class).hold(1);
                            jdbc.queryForList("select found_rows()");
                        })).hasMessageContaining("directly after its query");
                        assertThatThrownBy(() -> shop.order(() -> {
                            context.getBean(Banks.Money.class).hold(1);
                            jdbc.queryForList("select row_count()");
                        })).hasMessageContaining("directly after its statement");
                        assertThatThrownBy(() -> shop.order(() -> {
                            context.getBean(Banks.Money.class).hold(1);
                            jdbc.queryForList("show warnings");
                        })).hasMessageContaining("directly after its statement");
                        assertThatThrownBy(() -> shop.order(() -> {
                            jdbc.execute("set @clerk = 'a'");
                            context.getBean(Banks.Money.class).hold(1);
                        })).hasMessageContaining("a value of @clerk");
                        assertThatThrownBy(() -> shop.local(() -> {
                            jdbc.queryForList("select sql_calc_found_rows id from orders limit 1");
                            shop.global(() -> jdbc.queryForList("select found_rows()"));
                        })).hasMessageContaining("directly after its query");
                        shop.order(() -> jdbc.execute("call plain()"));

                        assertThat(jdbc.queryForList("select id from orders", Integer.class)).containsExactly(3);
                        for (String lock : List.of("select claim()", "select * from claimed", "select * from nested",
                                "select * from calling", "insert into claims values (1)")) {
                            assertListenerCannotWriteAfterItsTcc(context, lock);
                        }
                        writeAroundTcc(context, "select * from listed");
                        writeAroundTcc(context, "insert into orders values (5, '')");
                        assertThat(jdbc.queryForList("select id from orders", Integer.class)).containsExactly(9, 9);
                    });
        }
    }

    /** @param url of a database whose catalog has not been read yet */
    private static void assertThePreviousResultSurvivesTheCheck(String url) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            JdbcTemplate jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
            jdbc.queryForList("select sql_calc_found_rows seq from seq_1_to_57 limit 10");

            assertThat(WritingFunctions.areCalledBy("select found_rows()", connection)).isFalse();

            assertThat(jdbc.queryForObject("select found_rows()", Integer.class)).isEqualTo(57);
        }
    }

    private static void assertListenerCannotWriteAfterItsTcc(ApplicationContext context, String lock) {
        assertThatThrownBy(() -> writeAroundTcc(context, lock), lock).hasMessageContaining("released its locks");
    }

    private static void writeAroundTcc(ApplicationContext context, String before) throws Exception {
        Shop shop = context.getBean(Shop.class);
        JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
        shop.local(
                () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        jdbc.execute(before);
                        context.getBean(Holdfast.class).tcc().run(() -> {
                        });
                        jdbc.queryForList("select id from orders");
                        jdbc.update("update orders set id = 9");
                    }
                }));
    }

    @Test
    void aFunctionThatTheUserCannotReadCountsAsAWriteUnlessItDeclaresOtherwise() throws Exception {
        MariaDbServer.require();
        try (MariaDbServer server = MariaDbServer.start()) {
            String url = server.url("routines");
            List.of("create function undeclared() returns int return 1",
                    "create function declared() returns int reads sql data return 1",
                    "create user clerk@'127.0.0.1'", "grant execute on routines.* to clerk@'127.0.0.1'")
                    .forEach(new JdbcTemplate(new DriverManagerDataSource(url))::execute);

            try (Connection clerk = DriverManager.getConnection(url.substring(0, url.indexOf('?')), "clerk", "")) {
                assertThat(WritingFunctions.areCalledBy("select undeclared(), found_rows()", clerk)).isTrue();
                assertThat(WritingFunctions.areCalledBy("select declared()", clerk)).isFalse();
            }
        }
    }
}
