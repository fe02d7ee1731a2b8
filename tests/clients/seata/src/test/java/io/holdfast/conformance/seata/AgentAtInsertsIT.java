package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static io.holdfast.conformance.seata.ScriptedTable.INITIAL_ROWS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The agent's repair of inserts that skip or update existing rows. */
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class AgentAtInsertsIT {

    private static final String ROW = "(id, code, amount) values (?, ?, ?)";
    private static final String CONCURRENT_INSERT = "meanwhile insert into $t values (3, 'c', 30)";

    private final Dialect dialect;
    private final ScriptedTable table;
    private final String xid;

    AgentAtInsertsIT(Dialect dialect) throws Exception {
        this.dialect = dialect;
        table = new ScriptedTable(dialect, Application.WITH_AGENT);
        xid = table.application.begin();
    }

    @Test
    void rollbackKeepsTheRowsThatAnInsertHasSkipped() throws Exception {
        assertThat(table.run(xid, ignore(ROW), "set 1 x 0", "update", ignore(ROW + ", (?, lower(?), 5), (?, ?, 5)"),
                "set 2 x 0 3 C 4 a", "update")).isEqualTo("[0, 1]");

        assertUndone("1 a 10", "2 b 20", "3 c 5");
    }

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rollbackKeepsTheRowsThatABatchHasSkipped(boolean isRewritten) throws Exception {
        ScriptedTable other = tableWithRewrittenBatches(isRewritten);
        String otherXid = other.application.begin();
        other.run(otherXid, "begin", ignore(ROW), "add 1 x 0", "add 3 c 30", "add 3 d 0", "batch", "commit");
        assertThat(other.rows()).containsExactly("1 a 10", "2 b 20", "3 c 30");

        other.rollBack(otherXid);

        assertThat(other.rows()).isEqualTo(INITIAL_ROWS);
    }

    @Tag("nightly")
    @Test
    void rowsWithGeneratedKeysAreUndone() throws Exception {
        assumeClientReadsGeneratedKeys();
        assertThat(table.run(xid, ignore("(code) values (?)"), "set c", "update", "keys", "set null", "update", "set a",
                "update", upsert("(code, amount) values (?, ?)", "code"), "set null 1", "update"))
                .isEqualTo("[1, [3], 1, 0, 1]");
        assertThat(table.rows()).hasSize(5);

        table.rollBack(xid);

        assertThat(table.rows()).isEqualTo(INITIAL_ROWS);
    }

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(strings = {"begin", "autoCommit"})
    void rollbackKeepsARowThatWasInsertedMeanwhile(String mode) throws Exception {
        assertThat(table.run(xid, "readCommitted", mode, ignore(ROW), "set 3 x 0", CONCURRENT_INSERT, "update",
                "commit")).isEqualTo("[0]");

        table.rollBack(xid);

        assertThat(table.rows()).containsExactly("1 a 10", "2 b 20", "3 c 30");
    }

    @Tag("nightly")
    @Test
    void insertWaitsForTheDecisionOnTheRowThatItWouldSkip() throws Exception {
        String holder = table.application.begin();
        table.run(holder, "prepare insert into $t " + ROW, "set 3 c 30", "update");
        int executions = table.executions();
        CompletableFuture<String> results = CompletableFuture
                .supplyAsync(() -> table.run(xid, ignore(ROW), "set 3 x 0", "update"));
        eventually(() -> assertThat(table.executions()).isGreaterThan(executions));

        table.rollBack(holder);

        assertThat(results.join()).isEqualTo("[1]");
        assertUndone("1 a 10", "2 b 20", "3 x 0");
    }

    /** Otherwise the rollback of the transaction that inserted the row could delete it before the global lock is requested. */
    @Tag("nightly")
    @Test
    void skippedRowCannotBeDeletedBeforeTheLocalCommit() {
        assumeFalse(dialect.hasInnoDb(), "InnoDB locks a skipped row itself");

        assertThat(table.run(xid, "begin", ignore(ROW), "set 1 x 0", "update",
                "meanwhile delete from $t where id in (select id from $t where id = 1 for update skip locked)",
                "prepare select code from $t where id = 1", "query", "commit")).isEqualTo("[0, [a]]");
    }

    @Tag("nightly")
    @Test
    void upsertOfNewAndExistingRowsIsUndone() throws Exception {
        table.run(xid, upsert(ROW + ", (?, ?, ?), (2, 'b', 0)", "id"), "set 1 a 1 3 c 30", "update");

        assertUndone("1 a 11", "2 b 20", "3 c 30");
    }

    @Tag("nightly")
    @Test
    void upsertByAUniqueKeyWithoutParametersIsUndone() throws Exception {
        table.run(xid, "create",
                upsert("(amount, code) values (1, lower('B'))", "code").replace("prepare", "updateText"));

        assertUndone("1 a 10", "2 b 21");
    }

    @Tag("nightly")
    @Test
    void upsertWithACompositeKeyAndADefaultIsUndone() throws Exception {
        table.execute("drop table $t", "create table $t (id int, code varchar(20) default 'a', amount int,"
                + " primary key (id, code))", "insert into $t values (1, 'a', 10), (2, 'b', 20)");
        table.run(xid, upsert("(id, amount) values (?, ?)", "id, code"), "add 1 1", "add 3 30", "batch");

        assertUndone("1 a 11", "2 b 20", "3 a 30");
    }

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void batchOfUpsertsIsUndone(boolean isRewritten) throws Exception {
        ScriptedTable other = tableWithRewrittenBatches(isRewritten);
        String otherXid = other.application.begin();
        other.run(otherXid, "begin", upsert(ROW, "id"), "add 1 a 1", "add 3 c 30", "add 2 b 2", "batch", "commit");
        assertThat(other.rows()).containsExactly("1 a 11", "2 b 22", "3 c 30");

        other.rollBack(otherXid);

        assertThat(other.rows()).isEqualTo(INITIAL_ROWS);
    }

    @Tag("nightly")
    @Test
    void batchThatUpsertsANewRowTwiceIsUndone() throws Exception {
        assumeClientReadsGeneratedKeys();
        table.run(xid, "begin", upsert("(code, amount) values (?, ?)", "code"), "add c 1", "add c 2", "add a 3",
                "batch",
                "commit");
        assertThat(table.column("select amount from $t order by code")).containsExactly("13", "20", "3");

        table.rollBack(xid);

        assertThat(table.rows()).isEqualTo(INITIAL_ROWS);
    }

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(strings = {"begin", "autoCommit"})
    void upsertOfARowThatWasInsertedMeanwhileIsUndone(String mode) throws Exception {
        table.run(xid, "readCommitted", mode, upsert(ROW, "id"), "set 3 c 1", CONCURRENT_INSERT, "update", "commit");
        assertThat(table.rows()).contains("3 c 31");

        table.rollBack(xid);

        assertThat(table.rows()).containsExactly("1 a 10", "2 b 20", "3 c 30");
    }

    @Tag("nightly")
    @Test
    void upsertByAnIndexOnAnExpressionIsUndone() throws Exception {
        assumeClientReadsGeneratedKeys();
        assumeFalse(dialect.hasInnoDb());
        table.execute("create unique index on $t (lower(code))");
        table.run(xid, upsert("(code, amount) values (?, ?)", "lower(code)"), "set A 1", "update");

        assertUndone("1 a 11", "2 b 20");
    }

    @Tag("nightly")
    @Test
    void upsertThatChangesAPrimaryKeyIsRefused() throws Exception {
        assertThatThrownBy(() -> table.run(xid, upsert(ROW, "id") + ", id = 9", "set 1 a 1", "update"))
                .hasMessageContaining("has changed a primary key");

        assertThat(table.rows()).isEqualTo(INITIAL_ROWS);
    }

    private void assertUndone(String... writtenRows) throws Exception {
        assertThat(table.rows()).isEqualTo(List.of(writtenRows));
        table.rollBack(xid);
        assertThat(table.rows()).isEqualTo(INITIAL_ROWS);
    }

    private ScriptedTable tableWithRewrittenBatches(boolean isRewritten) throws Exception {
        return isRewritten ? new ScriptedTable(dialect, Application.WITH_AGENT, "driver.rewritesBatches=true") : table;
    }

    private void assumeClientReadsGeneratedKeys() {
        ClientVersion client = ClientVersion.SELECTED;
        assumeFalse(!dialect.hasInnoDb() && client.isAtLeast("1.6") && !client.isAtLeast("1.7"),
                "on PostgreSQL, the client 1.6 fails every insert that omits its primary key");
    }

    private String ignore(String values) {
        return dialect.hasInnoDb()
                ? "prepare insert ignore into $t " + values
                : "prepare insert into $t " + values + " on conflict do nothing";
    }

    /** Adds the amount to that of an existing row. */
    private String upsert(String values, String key) {
        return "prepare insert into $t " + values + (dialect.hasInnoDb()
                ? " on duplicate key update amount = amount + values(amount)"
                : " on conflict (" + key + ") do update set amount = $t.amount + excluded.amount");
    }
}
