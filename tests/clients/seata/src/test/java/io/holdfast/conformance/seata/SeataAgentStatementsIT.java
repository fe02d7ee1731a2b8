package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With the agent, an AT statement is either undone exactly, or refused without an effect. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
@SuppressWarnings("NullAway.Init")
class SeataAgentStatementsIT {

    private static final List<String> ORIGINAL = List.of("901:10", "902:20", "903:30");

    private static Application shop;
    private static Database orders;

    private final Dialect dialect;

    SeataAgentStatementsIT(Dialect dialect) {
        this.dialect = dialect;
    }

    @BeforeParameterizedClassInvocation
    static void start(Dialect dialect) throws Exception {
        orders = dialect.database("orders");
        if (dialect == Dialect.POSTGRESQL) {
            orders.execute("create table purse (id serial primary key, amount int)",
                    "create function drain() returns int language sql as 'update purse set amount = 0 returning 1'");
        } else {
            orders.execute("create table purse (id int auto_increment primary key, amount int)",
                    "create function drain() returns int begin update purse set amount = 0; return 1; end");
        }
        orders.execute("create view inner_drain as select drain() as n",
                "create view outer_drain as select n from inner_drain");
        shop = Deployment.on(dialect).start("purses", Application.WITH_AGENT, "driver.mode=at");
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        shop.close();
    }

    @BeforeEach
    void fill() throws SQLException {
        orders.execute("delete from purse", "insert into purse values (901, 10), (902, 20), (903, 30)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            update purse set amount = amount - ? where id = ? and amount >= ? | 1=5 2=901 3=5 run | 55
            update purse set amount = amount - ? where id = ? and amount >= ? | 1=50 2=901 3=50 run | 60
            /* it's; */ update purse set amount = 20 where id in (?, ?) and amount > 0 | 1=901 2=902 run | 70
            update purse set amount = 0 where id = 901 or abs(amount) = 30 | run | 20
            update purse set amount = 20 where id = 901 or id = 902 | run | 70
            update purse set id = ?, amount = 0 where (id = ?) | 1=901 2=901 run | 50
            update purse set amount = amount + ? where id = ? | 1=1 2=901 add add 2=902 add batch clear add batch | 64
            update purse set amount = length(?) where id = ? | 1<abc 2=901 run | 53
            update purse set amount = 0 where id = ? /* by key? */ and amount > 0 | 1=901 run | 50
            update purse set amount = ? | batch | 60
            delete from purse where id = ? | 1=903 1=901 run 1=902 run | 30
            delete from purse where abs(amount) < 25 | run | 30
            insert into purse values (?, ?) | 1=901 1=801 2=1 run 1=802 run | 62
            insert into purse (amount, id) values (?, ?), (2, 802) | 1=1 2=801 run | 63
            insert into purse (id, amount) values (?, abs(?)) | 2=-1 1=801 add 1=802 add batch | 62
            insert into purse (amount) values (?) | 1=1 run run | 62
            insert into purse (amount) values (1), (2) | run | 63
            insert into purse (amount) values (?) | 1=1 add add batch | 62
            select count(*), 'delete; for update' from purse | run | 60
            select amount from purse where id = ? for update | 1=901 run | 60
            """)
    void acceptedStatementIsUndone(String sql, String script, String sum) throws SQLException {
        assumeFalse(dialect == Dialect.POSTGRESQL && ClientVersion.SELECTED.number().startsWith("1.6")
                && sql.contains("purse (amount)"), "this client throws if an INSERT omits its key");
        String xid = shop.begin();

        assertThat(shop.scenario(xid, "AtStatements.run", sql, script)).isEmpty();

        assertThat(orders.column("select sum(amount) from purse")).containsExactly(sum);
        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");
        assertThat(rows()).isEqualTo(ORIGINAL);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            insert into purse (amount, id) values (0 + ?, ?) | 1=902 2=801 run | does not have the inserted rows
            insert into purse values (?, 1) | 1=801 add 1=901 add batch | rolled back after a failed
            select * from outer_drain | run | outer_drain
            select drain() | run | function drain
            select amount from purse where amount > 0 and (id = 901 or id = 902) for update | run | other rows
            /*M! delete from purse where id = ( */ select 901 /*M! ) */ | run | comments
            update purse set amount = 0; update purse set amount = 1 | run | one statement
            select amount from purse where id = ? for update | 1~901.2 run | drops the target type
            select row_count() | run | ROW_COUNT()
            select found_rows() | run | FOUND_ROWS()
            update purse set amount = ? where id = 901 and concat(amount) = ? | 1=0 2<10 run | instead of a stream
            truncate table purse | run | AT supports
            """)
    void refusedStatementHasNoEffectAndPreventsTheCommit(String sql, String script, String reason) throws SQLException {
        String xid = shop.begin();

        assertThat(shop.scenario(xid, "AtStatements.run", sql, script)).contains(reason);

        assertThat(rows()).isEqualTo(ORIGINAL);
        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("cannot commit");
    }

    @Test
    void batchCanRepeatAUniqueKey() throws SQLException {
        orders.execute("create table shelf (id int primary key, sku int unique, free int)",
                "insert into shelf values (1, 11, 10), (2, 12, 10), (3, 13, 0)");
        String xid = shop.begin();

        assertThat(
                shop.scenario(xid, "AtStatements.run", "update shelf set free = free - 4 where sku = ? and free >= 4",
                        "1=11 add add add 1=12 add 1=13 add batch"))
                .isEmpty();

        assertThat(orders.column("select free from shelf order by id")).containsExactly("2", "6", "0");
        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");
        assertThat(orders.column("select free from shelf order by id")).containsExactly("10", "10", "0");
    }

    @Test
    void insertWhoseReturnedRowsWouldBeLostIsRefused() throws SQLException {
        assumeTrue(dialect == Dialect.POSTGRESQL);

        refusedStatementHasNoEffectAndPreventsTheCommit("insert into purse (id, amount) values (?, 1) returning amount",
                "1=801 run", "its RETURNING rows");
    }

    @Test
    void writeAfterWhichTheDriverThrowsIsRolledBack() throws SQLException {
        String xid = shop.begin();
        // Older MariaDB drivers return an empty result instead.
        shop.scenario(xid, "AtStatements.run", "update purse set amount = 0 where id = ?", "1=901 query");

        shop.rollback(xid);
        assertThat(rows()).isEqualTo(ORIGINAL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"select @t:=@t + amount from purse where id = 901 for update",
            "update purse set amount = (@n := @n + 1) where id = 901"})
    void assignmentThatARetryWouldRepeatIsRefused(String sql) throws SQLException {
        assumeTrue(dialect.hasInnoDb());

        refusedStatementHasNoEffectAndPreventsTheCommit(sql, "run", "user variable");
    }

    @Test
    void limitNeedsAUniqueKey() throws Exception {
        orders.execute("create table gift_card (id int primary key, code int unique, amount int)",
                "insert into gift_card values (1, 7, 10)");
        String byCode = "select amount from gift_card where code = ? limit 1 for update";
        String holder = shop.begin();

        assertThat(shop.scenario(holder, "AtStatements.run", byCode, "1=7 run")).isEmpty();

        assertThat(shop.scenario(shop.begin(), "AtStatements.run", byCode, "1=7 run")).containsIgnoringCase("lock")
                .doesNotContain("Holdfast agent");
        assertThat(shop.commit(holder)).isEqualTo("Committed");
        refusedStatementHasNoEffectAndPreventsTheCommit(byCode.replace("code", "amount"), "1=10 run", "other rows");
    }

    @ParameterizedTest
    @CsvSource({"5, 55", "50, 60"})
    void guardedUpdateCanReturnItsRows(String amount, String sum) throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL, "MariaDB has no UPDATE ... RETURNING");
        acceptedStatementIsUndone(
                "update purse set amount = amount - %s where id = ? and amount >= %<s returning amount"
                        .formatted(amount),
                "1=901 run", sum);
    }

    @Test
    void limitNeedsAnOperandOfTheTypeOfItsKey() throws Exception {
        assumeTrue(dialect.hasInnoDb(), "PostgreSQL does not convert the column");
        orders.execute("create table slip (id int primary key, code varchar(9) unique, amount int)",
                "insert into slip values (1, '7', 10), (2, '07', 20)");

        refusedStatementHasNoEffectAndPreventsTheCommit("select amount from slip where code = ? limit 1 for update",
                "1=7 run", "other rows");
    }

    @Test
    void commentDoesNotHideARowFromItsLockCheck() {
        String holder = shop.begin(Step.at(orders, "update purse set amount = 999 where id = 901"));
        assertThat(shop.scenario(shop.begin(), "AtStatements.run",
                "select amount from purse where id = ? /* and amount = 0 */ and amount > 0 for update", "1=901 run"))
                .containsIgnoringCase("lock").doesNotContain("Holdfast agent");
        assertThat(shop.rollback(holder)).isEqualTo("Rollbacked");
    }

    @Test
    void generatedValueIsReadUnchangedOrRefused() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL && ClientVersion.SELECTED.isAtLeast("1.7"));
        orders.execute(
                "create table reminder (id serial primary key, n int, due timestamptz default to_timestamp(1.5))");
        String insert = "insert into reminder (n) values (1)";
        String xid = shop.begin();
        assertThat(shop.scenario(xid, "AtStatements.generated", insert, "id")).isEqualTo("1");
        assertThatThrownBy(() -> shop.scenario(xid, "AtStatements.generated", insert, "due"))
                .hasMessageContaining("can change a generated value");
        assertThat(shop.scenario("", "AtStatements.generated", insert, "due")).isEqualTo("1500");
        shop.rollback(xid);
    }

    @Test
    void debitOfARowThatStartsToMatchAfterItsBeforeImageIsRefused() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL);
        String xid = shop.begin();
        try (Connection other = DriverManager.getConnection(orders.url()); Statement credit = other.createStatement()) {
            other.setAutoCommit(false);
            // This lock admits the query for the before image, but delays the update.
            credit.execute("lock table purse in share mode");
            CompletableFuture<String> debit = CompletableFuture.supplyAsync(() -> shop.scenario(xid, "AtStatements.run",
                    "update purse set amount = amount - 50 where id = 901 and amount >= 50", "run"));
            eventually(() -> assertThat(orders.column("select pid from pg_locks where not granted")).isNotEmpty());
            credit.execute("update purse set amount = 70 where id = 901");
            other.commit();

            assertThat(debit.get()).contains("1 written rows, and the 0 rows of the undo log");
        }
        shop.rollback(xid);
        assertThat(rows()).contains("901:70");
    }

    @Test
    void writingFunctionIsRefusedPastTheProxyAndInADefault() throws Exception {
        assertThat(shop.scenario(shop.begin(), "Sessions.unproxied", "select drain()")).contains("function drain");
        if (dialect == Dialect.POSTGRESQL) {
            orders.execute("create table invoice (id int primary key, n int default drain())");
            assertThat(shop.scenario(shop.begin(), "AtStatements.run", "insert into invoice (id) values (1)", "run"))
                    .contains("volatile function");
        }
        assertThat(rows()).isEqualTo(ORIGINAL);
    }

    @Test
    void guessOfAGeneratedKeyIsRefused() throws Exception {
        if (dialect == Dialect.POSTGRESQL) {
            orders.execute("create sequence steps",
                    "create table shifted (id int primary key default nextval('steps') + 1000)",
                    "insert into shifted values (1)");
            assertThat(
                    shop.scenario(shop.begin(), "Sessions.proxied", "plain: insert into shifted (id) values (default)"))
                    .isNotEmpty();
            assertThat(orders.column("select id from shifted")).containsExactly("1");
        } else {
            assertThat(shop.scenario(shop.begin(), "AtStatements.run",
                    "insert into purse (amount, id) values (0 + ?, ?)", "1=902 2=null run"))
                    .contains("does not have the inserted rows");
            assertThat(rows()).isEqualTo(ORIGINAL);
        }
    }

    @Test
    void lastKeyIsReadOnlyBeforeTheUndoLogReplacesIt() throws Exception {
        assumeTrue(dialect.hasInnoDb() || ClientVersion.SELECTED.isAtLeast("1.7"));
        String parent = "insert into purse (amount) values (1)";
        String child = "update purse set amount = " + (dialect.hasInnoDb() ? "LAST_INSERT_ID()" : "lastval()")
                + " where id = 901";
        String xid = shop.begin();

        assertThat(shop.scenario(xid, "Sessions.proxied", "begin", parent, child, "commit")).isEmpty();
        List<String> key = orders.column("select id from purse where id not in (901, 902, 903)");
        assertThat(shop.scenario(xid, "Sessions.proxied", parent, child)).contains("that of an undo log");
        assertThat(orders.column("select amount from purse where id = 901")).isEqualTo(key);
        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");
    }

    @Test
    void streamIsNotSentAgainAfterALockConflict() throws Exception {
        try (Server server = Server.launch("seata.acceptedRisks: [legacy-postgres, batch-retries, ignored-conflicts]");
                Application retrying = new Application(ClientVersion.SELECTED, "retrying", dialect, List.of(server),
                        Application.WITH_AGENT, "driver.mode=at")) {
            String write = "update purse set amount = length(?) where id = 901";
            String holder = retrying.begin();
            assertThat(retrying.scenario(holder, "AtStatements.run", write, "1<abc run", "auto-commit")).isEmpty();

            assertThat(retrying.scenario(retrying.begin(), "AtStatements.run", write, "1<abcde run", "auto-commit"))
                    .contains("cannot repeat a write with a stream");
            assertThat(rows()).contains("901:3");
            assertThat(retrying.rollback(holder)).isEqualTo("Rollbacked");
        }
    }

    @Test
    void insertUnderAGlobalLockGeneratesItsKey() throws Exception {
        assumeTrue(dialect.hasInnoDb() || ClientVersion.SELECTED.isAtLeast("1.7"));
        assertThat(shop.scenario("", "Sessions.locked", "insert into purse (amount) values (1), (2)")).isEmpty();
        assertThat(rows()).hasSize(5);
    }

    private static List<String> rows() throws SQLException {
        return orders.column("select concat(id, ':', amount) from purse order by id");
    }
}
