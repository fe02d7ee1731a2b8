package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The agent's checks of tables, sessions, values and rollbacks. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class SeataAgentTablesIT {

    private static final String ZONE = "Europe/Berlin";
    private static final String DELETE = "delete from %s where id = 1";
    private static final String UPDATE = "update %s set n = 1 where id = 1";

    @Parameter
    private Dialect dialect;
    private Server server;
    private Application shop;
    private Database database;
    private int tables;

    @BeforeParameterizedClassInvocation
    void start() throws Exception {
        server = Server.launch(
                "seata.acceptedRisks: [legacy-postgres, legacy-rollback-retries, table-aliases, duplicate-data-sources]");
        dialect.database("orders").execute("create database shapes");
        database = dialect.database("shapes");
        String undoLog = "undo_log (id serial primary key, xid varchar(128), branch_id bigint, log_status int, context varchar(128),"
                + " rollback_info " + either("longblob", "bytea")
                + ", log_created date, log_modified date, constraint branch unique (xid, branch_id))";
        database.execute("create table " + undoLog, "create schema tenant", "create table tenant." + undoLog);
        shop = application("user.timezone=" + ZONE);
    }

    @AfterParameterizedClassInvocation
    void stop() {
        shop.close();
        server.close();
    }

    @Test
    void commonValuesAreRestored() throws Exception {
        restoresValue("varchar(20)", "'why? é'");
        restoresValue("decimal(20,4)", "100.5");
        restoresValue("double precision", "0.1");
        restoresValue("boolean", "true");
        restoresValue("date", "'1990-06-01'");
        restoresValue("timestamp(6) null", "'2027-01-02 03:04:05'");
        restoresValue(either("blob", "bytea"), "''");
        restoresValue(either("blob", "bytea"), either("x'00ff27'", "'\\x00ff27'"));
        if (dialect == Dialect.POSTGRESQL) {
            restoresValue("timestamptz", "'2026-10-25 00:30:00.123456+00'");
            restoresValue("timestamp", "'2026-10-25 02:30:00.123456'");
            restoresValue("jsonb", "'{\"a\": 1}'");
            restoresValue("uuid", "'123e4567-e89b-12d3-a456-426614174000'");
        } else {
            restoresValue("bit(1)", "1");
            restoresValue("tinyint unsigned", "255");
            if (ClientVersion.SELECTED.isAtLeast("1.5")) {
                restoresValue("datetime(6)", "'2026-10-25 02:30:00'");
            }
        }
    }

    @Test
    void timesThatJavaLacksAreRefused() throws Exception {
        // MySQL's driver itself throws for this date.
        if (dialect == Dialect.POSTGRESQL) {
            refuses("cannot restore", table("date", "'1582-10-10'"), DELETE);
        }
        refuses("cannot restore", table(either("datetime", "timestamp"), "'2026-03-29 02:30:00'"), DELETE);
    }

    @Test
    void numericThatIsNotANumberIsRefused() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        refuses("cannot restore", table("numeric", "'NaN'"), DELETE);
        refuses("cannot restore", table("numeric", "'NaN'"), "update %s set v = 5 where id = 1");
    }

    @Test
    void negativeZeroIsRefused() throws Exception {
        assumeTrue(dialect == Dialect.MYSQL);

        refuses("cannot restore", table("double", "-0e0"), DELETE);
    }

    @Test
    void insertionOfZeroIsNotTakenForTheRowWithThatKey() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        String table = table("int", "1", "alter table %s modify id int auto_increment", "update %s set id = 0");

        refuses("cannot restore", table, "insert into %s (id, n, v) values (0, 0, 2)");
    }

    @Test
    void valuesThatTheDriverChangesAreRefused() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        refuses("cannot restore", table("tinyint(1)", "5"), DELETE);
        refuses("cannot restore", table("tinyint(1)", "1"), "update %s set v = 5 where id = 1");
        refuses("cannot restore", table("date", "'0000-00-00'"), DELETE);
        refuses("cannot restore", table("timestamp", "'0000-00-00'"), DELETE);
        refuses("cannot restore", table("int unsigned", "4000000000"), DELETE);
        refuses("cannot restore", table("int auto_increment unique", "1", "update %s set v = 0"), DELETE);
        // Connector/J 8 changes the first, and sends no fractions to MariaDB 10.
        for (String table : List.of(table("bigint unsigned", "18446744073709551615"),
                table("timestamp(6)", "'2027-01-02 03:04:05.123456'"))) {
            if (dialect == Dialect.MYSQL) {
                restores(table, DELETE);
            } else {
                refuses("cannot restore", table, DELETE);
            }
        }
    }

    @Test
    void ambiguousTimeOfTheSessionIsRefused() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        database.execute("insert into mysql.time_zone values (9000, 'N')",
                "insert into mysql.time_zone_name values ('Shifting', 9000)",
                "insert into mysql.time_zone_transition_type values (9000, 0, 0, 0, 'W'), (9000, 1, 3600, 1, 'S')",
                "insert into mysql.time_zone_transition values (9000, 1690000000, 1), (9000, 1700000000, 0)");
        inSession("set time_zone = 'Shifting'");
        try {
            restores(table("timestamp null", "from_unixtime(1700000000 - 1800)"), DELETE);
            refuses("cannot restore", table("timestamp null", "from_unixtime(1700000000 + 1800)"), DELETE);
        } finally {
            inSession("set time_zone = default");
        }
    }

    @Test
    void keysThatTheClientConfusesAreRefused() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        database.execute("create table pairs (id varchar(9), n int, v varchar(9), primary key (id, v))",
                "insert into pairs values ('a', 0, 'b_c'), ('a_b', 1, 'c')");
        refuses("confuses keys", "pairs", "update %s set n = 1 where n < 2");
    }

    @Test
    void userMustSeeTheForeignKeysOfOtherDatabases() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        String table = table("int unique", "1", "create database loyalty",
                "create table loyalty.points (id int, foreign key (id) references shapes.%s (id) on delete cascade)",
                "insert into loyalty.points values (1)", "create user clerk@'127.0.0.1'",
                "grant all on shapes.* to clerk@'127.0.0.1'");
        String clerk = "driver.url=" + dialect.driverUrl().replaceFirst("\\?.*", "?user=clerk");
        try (Application other = application(clerk)) {
            for (String sql : on(table, DELETE, "update %s set v = 2 where id = 1")) {
                assertThatThrownBy(() -> other.scenario(other.begin(), "Tables.run", sql))
                        .hasMessageContaining("grant REFERENCES on *.*");
            }
            String xid = other.begin();
            other.scenario(xid, "Tables.run", on(table, "update %s set n = 2 where id = 1"));
            assertThat(other.rollback(xid)).isEqualTo("Rollbacked");
        }

        database.execute("grant references on *.* to clerk@'127.0.0.1'");
        try (Application other = application(clerk)) {
            assertThatThrownBy(() -> other.scenario(other.begin(), "Tables.run", on(table, DELETE)))
                    .hasMessageContaining("children that a foreign key changes");
        }
        assertThat(database.column("select id from loyalty.points")).containsExactly("1");
        database.execute("drop database loyalty");
    }

    @Test
    void userMustSeeTriggers() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        String table = table("int", "1");
        String update = UPDATE.replace("%s", table);
        database.execute("create user writer@'127.0.0.1'",
                "grant select, insert, update, delete on shapes.* to writer@'127.0.0.1'");
        try (Application other = application(
                "driver.url=" + dialect.driverUrl().replaceFirst("\\?.*", "?user=writer"))) {
            assertThatThrownBy(() -> other.scenario(other.begin(), "Tables.run", update))
                    .hasMessageContaining("grant TRIGGER");
        }
        assertThat(rows(table)).containsExactly("1 0 1");
    }

    @Test
    void unsignedKeysAndOnUpdateColumnsAreRestored() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        restores(table("int", "1", "alter table %s modify id int unsigned"), UPDATE, DELETE);
        String table = table("timestamp null on update current_timestamp", "'2020-01-02 03:04:05'");
        if (ClientVersion.SELECTED.isAtLeast("1.5")) {
            restores(table, UPDATE, "update %s set n = 2 where id = 1");
        } else {
            refuses("omits the ON UPDATE column", table, UPDATE);
        }
    }

    @Test
    void refusalNamesTheUnsafeColumn() throws Exception {
        refuses("may not restore (v);", table("time", "'10:00:00'"), UPDATE);
    }

    @Test
    void unsafeTablesAreRefusedUnlessAccepted() throws Exception {
        refuses("an engine", table("int", "1", "alter table %s " + either("engine MyISAM", "set unlogged")), UPDATE);
        refuses("a trigger", table("int", "1", "create trigger audit before update on %s for each row "
                + either("set @a = 1", "execute function suppress_redundant_updates_trigger()")), UPDATE);
        refuses("a column name", table("int", "1", "alter table %s add " + either("`2024`", "\"user\"") + " int"),
                DELETE);
        String parent = table("int", "1",
                "create table child (id int primary key, foreign key (id) references %s (id) on delete cascade)");
        refuses("children", parent, DELETE);
        database.execute("alter table " + parent + " rename to accepted");
        restores("accepted", UPDATE);
    }

    @Test
    void floatOfAnAcceptedTableIsNotRounded() throws Exception {
        assumeTrue(dialect.hasInnoDb(), "PostgreSQL sends all digits");
        database.execute("alter table " + table("float", "9.99") + " rename to other");
        restores("other", DELETE);

        database.execute("update other set v = 12345.67");

        refuses("cannot restore a value", "other", DELETE);
    }

    @Test
    void viewsAndTemporaryTablesAreRefused() throws Exception {
        String table = table("int", "1", "create view seen as select * from %s");
        refuses("view or temporary", "seen", UPDATE);
        restores(table, UPDATE);
        inSession("create temporary table " + table + " (id int primary key, n int, v int)");
        refuses("view or temporary", table, UPDATE);
    }

    @Test
    void semiSynchronousReplicationNeedsItsWaiver() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        String setting = "set global rpl_semi_sync_" + (dialect == Dialect.MYSQL ? "source" : "master") + "_enabled = ";
        if (dialect == Dialect.MYSQL) {
            database.execute("install plugin rpl_semi_sync_source soname 'semisync_source.so'");
        }
        database.execute(setting + 1);
        try {
            refuses("a failover can lose", table("int", "1"), UPDATE);

            shop.close();
            shop = application("holdfast.agent.acceptSemiSynchronousReplication=true");
            restores(table("int", "1"), UPDATE);
        } finally {
            database.execute(setting + 0);
            shop.close();
            shop = application("user.timezone=" + ZONE);
        }
    }

    @Test
    void unsafeDatabaseIsRefused() throws Exception {
        inSession(either("set global innodb_flush_log_at_trx_commit = 2", "set synchronous_commit = off"));
        try {
            refuses("a crash loses", table("int", "1"), UPDATE);
        } finally {
            inSession(either("set global innodb_flush_log_at_trx_commit = 1", "set synchronous_commit = on"));
        }
        database.execute("alter table undo_log drop constraint branch");
        try {
            refuses("add a unique key", table("int", "1"), UPDATE);
        } finally {
            database.execute("alter table undo_log add constraint branch unique (xid, branch_id)");
        }
    }

    @Test
    void staleMetadataIsRefusedOnce() throws Exception {
        String table = table("int", "1");
        restores(table, DELETE);
        for (String change : List.of("add extra int", either("modify v", "alter v type") + " decimal(9,2)",
                either("drop primary key", "drop constraint " + table + "_pkey") + ", add primary key (v)")) {
            database.execute("alter table " + table + " " + change);
            refuses("has cached other columns", table, DELETE);
            restores(table, DELETE);
        }
    }

    @Test
    void namesakeIsNeverConfused() throws Exception {
        String table = table("int", "1", "create table tenant.%s (id int primary key, n int, v decimal(9,2))",
                "insert into tenant.%s values (1, 0, 1.25)");
        if (dialect.hasInnoDb() || ClientVersion.SELECTED.isAtLeast("1.6")) {
            restores(table, DELETE);
        } else {
            refuses("has cached other columns", table, DELETE);
        }
        refuses("without its schema", "tenant." + table, DELETE);
    }

    @Test
    void sessionInAnotherSchemaNeitherWritesNorRollsBack() throws Exception {
        String table = table("int", "1");
        String xid = write(table, UPDATE);
        inSession(either("use tenant", "set search_path = tenant, public"));
        try {
            refuses("has left the server or schema", table, UPDATE);
            assertThat(shop.rollback(xid)).isNotEqualTo("Rollbacked");
        } finally {
            inSession(either("use shapes", "set search_path = public"));
        }
        eventually(() -> assertThat(rows(table)).containsExactly("1 0 1"));
    }

    @Test
    void rollbackWaitsForTheUndoTableOfItsWriter() throws Exception {
        database.execute("create table other_log " + either("like undo_log", "(like undo_log including all)"),
                either("do 0", "create sequence other_log_id_seq"));
        assertRollbackWaitsFor("client.undo.logTable=other_log", "its branch has used the table other_log");
    }

    @Test
    void rollbackWaitsForTheSchemaOfItsWriter() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL, "the resource ID of MariaDB names the schema");
        database.execute("alter database shapes set search_path = tenant, public");
        try {
            assertRollbackWaitsFor("client.undo.logTable=undo_log", "its branch has used another schema");
        } finally {
            database.execute("alter database shapes reset search_path");
        }
    }

    @Test
    void rollbackWaitsForTheRowsOfARotatedUndoLog() throws Exception {
        String table = table("int", "1");
        // A new process has not cached the list of similar tables.
        try (Application writer = application("user.timezone=" + ZONE)) {
            String xid = shop.begin();
            writer.scenario(xid, "Tables.run", on(table, UPDATE));
            database.execute("alter table undo_log rename to old_log",
                    "create table undo_log " + either("like old_log", "(like old_log including all)"));
            try {
                assertThat(shop.rollback(xid)).isNotEqualTo("Rollbacked");
                eventually(() -> assertThat(writer.output()).contains("has it; move the rows of " + xid));
            } finally {
                database.execute("alter table undo_log rename to new_log", "alter table old_log rename to undo_log",
                        "drop table new_log");
            }
            eventually(() -> assertThat(rows(table)).containsExactly("1 0 1"));
        }
    }

    @Test
    void deletedUndoLogIsAnIncidentEvenAfterAFailedAttempt() throws Exception {
        String xid = write(table("date", "'2027-01-02'"), DELETE);
        shop.scenario("", "Tables.moveTo", "America/New_York");
        try {
            assertThat(shop.rollback(xid)).isNotEqualTo("Rollbacked");
            database.execute("delete from undo_log where xid = '" + xid + "'");
        } finally {
            shop.scenario("", "Tables.moveTo", ZONE);
        }

        eventually(() -> assertThat(server.output()).contains(xid + ":late:refused", "its undo log is missing"));
    }

    private void assertRollbackWaitsFor(String setting, String reason) throws Exception {
        String table = table("int", "1");
        String xid = shop.begin();
        try (Application writer = application(setting)) {
            writer.scenario(xid, "Tables.run", on(table, UPDATE));
        }

        assertThat(shop.rollback(xid)).isNotEqualTo("Rollbacked");
        eventually(() -> assertThat(shop.output()).contains(reason));
        assertThat(rows(table)).containsExactly("1 1 1");
    }

    @Test
    void undoLogCannotGoToAnotherSchemaThanItsWrite() throws Exception {
        String table = table("int", "1");
        String xid = shop.begin();
        try {
            assertThatThrownBy(() -> shop.scenario(xid, "Tables.runAndMove", on(table, UPDATE)[0], "tenant"))
                    .hasMessageContaining("has left the server or schema");
        } finally {
            inSession(either("use shapes", "set search_path = public"));
        }

        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("cannot commit");
        assertThat(rows(table)).containsExactly("1 0 1");
    }

    @Test
    void rollbackWaitsForTheTimeZoneOfItsWriter() throws Exception {
        String table = table("date", "'2027-01-02'");
        String xid = write(table, DELETE);
        shop.scenario("", "Tables.moveTo", "America/New_York");
        try {
            assertThat(shop.rollback(xid)).isNotEqualTo("Rollbacked");
            assertThat(rows(table)).isEmpty();
        } finally {
            shop.scenario("", "Tables.moveTo", ZONE);
        }
        eventually(() -> assertThat(rows(table)).containsExactly("1 0 2027-01-02"));
    }

    @Test
    void foreignWriteOfTheBeforeImageBlocksTheRollback() throws Exception {
        String table = table("int", "1");
        String xid = write(table, UPDATE);
        database.execute("update " + table + " set n = n - 1");
        assertBlocked(xid);
    }

    @Test
    void inexactRestorationBlocksTheRollback() throws Exception {
        String table = table("decimal(9,2)", "1.25");
        String xid = write(table, DELETE);
        database.execute("alter table " + table + either(" modify v", " alter v type") + " decimal(9,1)");
        assertBlocked(xid);
        assertThat(rows(table)).isEmpty();
    }

    @Test
    void laterColumnBlocksTheRollbackOfADelete() throws Exception {
        String table = table("int", "1");
        String xid = write(table, DELETE);
        database.execute("alter table " + table + " add cents int default 0");

        assertBlocked(xid);
        assertThat(shop.output()).contains("the column cents was added");
    }

    @Test
    void laterTriggerBlocksTheRollback() throws Exception {
        String audit = table("int", "1", either("alter table %s engine MyISAM",
                "create function audit() returns trigger language plpgsql as 'begin update %s set n = 9; return new; end'"));
        String table = table("int", "1");
        String xid = write(table, UPDATE);
        database.execute("create trigger later after update on " + table + " for each row "
                + either("update " + audit + " set n = 9", "execute function audit()"));

        assertBlocked(xid);
        assertThat(rows(table)).containsExactly("1 1 1");
        assertThat(rows(audit)).containsExactly("1 0 1");
    }

    @Test
    void laterCascadeBlocksTheRollback() throws Exception {
        String parent = table("int", "1");
        String xid = write(parent, "insert into %s (id, n, v) values (2, 0, 2)");
        String child = table("int", "2",
                "alter table %s add foreign key (v) references " + parent + " (id) on delete cascade");

        assertBlocked(xid);
        assertThat(rows(child)).containsExactly("1 0 2");
    }

    @Test
    void updateThatRepeatsAConcurrentOneIsNoForeignWrite() throws Exception {
        assumeTrue(dialect.hasInnoDb());
        String table = table("int", "1");
        try (Connection other = DriverManager.getConnection(database.url());
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute(UPDATE.replace("%s", table));
            CompletableFuture<String> xid = CompletableFuture
                    .supplyAsync(() -> write(table, "select n from %s", UPDATE));
            eventually(() -> assertThat(
                    database.column("select 1 from information_schema.processlist where info like '%" + table
                            + "%for update'"))
                    .isNotEmpty());
            other.commit();
            assertThat(shop.rollback(xid.get())).isEqualTo("Rollbacked");
        }
        assertThat(rows(table)).containsExactly("1 1 1");
    }

    @Test
    void unsafeClientIsRefused() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        String table = table("int", "1");
        String update = UPDATE.replace("%s", table);
        try (Application other = application("client.undo.dataValidation=false")) {
            assertThatThrownBy(() -> other.scenario(other.begin(), "Tables.run", update))
                    .hasMessageContaining("dataValidation");
        }
        try (Application other = application("user.timezone=" + ZONE)) {
            other.scenario("", "Tables.open", "shapes", "set search_path = tenant, public");
            assertThatThrownBy(() -> other.scenario(other.begin(), "Tables.run", update))
                    .hasMessageContaining("one resource ID");
        }
        assertThat(rows(table)).containsExactly("1 0 1");
    }

    private Application application(String property) throws Exception {
        Application application = new Application(ClientVersion.SELECTED, "shop", dialect, List.of(server),
                Application.WITH_AGENT,
                "driver.mode=none", "client.rm.tableMetaCheckEnable=false",
                "holdfast.agent.acceptedTables=other, accepted", property);
        application.scenario("", "Tables.open", "shapes");
        return application;
    }

    private String either(String mariaDb, String postgres) {
        return dialect.hasInnoDb() ? mariaDb : postgres;
    }

    /** Creates a table with one row. In all statements of this class, {@code %s} stands for the table. */
    private String table(String type, String value, String... changes) throws SQLException {
        String table = "item" + ++tables + "x";
        database.execute("create table " + table + " (id int primary key, n int, v " + type + ")",
                "insert into " + table + " values (1, 0, " + value + ")");
        database.execute(on(table, changes));
        return table;
    }

    private static String[] on(String table, String... statements) {
        return List.of(statements).stream().map(sql -> sql.replace("%s", table)).toArray(String[]::new);
    }

    private List<String> rows(String table) throws SQLException {
        return database.column("select concat_ws(' ', id, n, v) from " + table + " order by id");
    }

    private void inSession(String sql) {
        shop.scenario("", "Tables.run", sql);
    }

    private String write(String table, String... statements) {
        String xid = shop.begin();
        shop.scenario(xid, "Tables.run", on(table, statements));
        return xid;
    }

    private void restoresValue(String type, String value) throws SQLException {
        restores(table(type, value), "update %s set v = null where id = 1",
                "update %s set v = " + value + " where id = 1", DELETE,
                "insert into %s (id, v) values (2, " + value + ")");
    }

    private void restores(String table, String... statements) throws SQLException {
        List<String> before = rows(table);
        String xid = write(table, statements);
        assertThat(rows(table)).isNotEqualTo(before);
        assertThat(shop.rollback(xid)).as("%s", before).isEqualTo("Rollbacked");
        assertThat(rows(table)).isEqualTo(before);
    }

    private void refuses(String reason, String table, String sql) throws SQLException {
        List<String> before = rows(table);
        String xid = shop.begin();
        assertThatThrownBy(() -> shop.scenario(xid, "Tables.run", on(table, sql)), "%s", before)
                .hasMessageContaining(reason);
        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("cannot commit");
        assertThat(rows(table)).isEqualTo(before);
    }

    private void assertBlocked(String xid) throws SQLException {
        assertThat(shop.rollback(xid))
                .isEqualTo(ClientVersion.SELECTED.isAtLeast("1.6") ? "RollbackFailed" : "RollbackRetrying");
        assertThat(database.undoLogs(xid)).hasSize(1);
    }
}
