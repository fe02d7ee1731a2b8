package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static io.holdfast.conformance.seata.ScriptedTable.INITIAL_ROWS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The agent's repairs of updates, deletes and batches in AT mode. */
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class AgentAtIT {

    private static final String ADD = "prepare update $t set amount = amount + ? where id = ?";
    private static final String DEBIT = "prepare update $t set amount = amount - ? where id = ? and amount >= ?";
    private static final String CREDIT = "meanwhile update $t set amount = 15 where id = 1";

    private final Dialect dialect;
    private final ScriptedTable table;
    private final String xid;

    AgentAtIT(Dialect dialect) throws Exception {
        this.dialect = dialect;
        table = new ScriptedTable(dialect, Application.WITH_AGENT);
        xid = table.application.begin();
    }

    @ParameterizedTest
    @ValueSource(strings = {"begin", "autoCommit"})
    void updateOfARowThatBeginsToMatchIsUndone(String mode) throws Exception {
        // With a condition on the key, InnoDB would keep the row locked although it does not match.
        assertThat(table.run(xid, "readCommitted", mode, ADD, "set 1 2", "update",
                "prepare update $t set amount = amount - ? where amount = ?", "set 12 15", CREDIT, "update", "commit"))
                .isEqualTo("[1, 1]");
        assertThat(table.rows()).containsExactly("1 a 3", "2 b 21");

        table.rollBack(xid);

        assertThat(table.rows()).containsExactly("1 a 15", "2 b 20");
    }

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(strings = {"begin", "autoCommit"})
    void deleteOfAFurtherRowThatBeginsToMatchIsUndone(String mode) throws Exception {
        assertThat(table.run(xid, "readCommitted", mode, "prepare delete from $t where amount > ?", "set 12", CREDIT,
                "execute", "commit")).isEqualTo("[2]");

        table.rollBack(xid);

        assertThat(table.rows()).containsExactly("1 a 15", "2 b 20");
    }

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(strings = {"begin", "autoCommit"})
    void batchOfARowThatBeginsToMatchIsUndone(String mode) throws Exception {
        assertThat(table.run(xid, "readCommitted", mode, "prepare update $t set amount = amount - ? where amount = ?",
                "add 1 20", "add 2 15", CREDIT, "batch", "commit")).isEqualTo("[[1, 1]]");
        assertThat(table.rows()).containsExactly("1 a 13", "2 b 19");

        table.rollBack(xid);

        assertThat(table.rows()).containsExactly("1 a 15", "2 b 20");
    }

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(strings = {"update $t set amount = 0", "delete from $t"})
    void writeOfARowThatDisplacesAnotherWithinALimitIsUndone(String write) throws Exception {
        assumeTrue(dialect.hasInnoDb());
        assertThat(
                table.run(xid, "readCommitted", "begin", "prepare " + write + " where amount > ? order by id limit 1",
                        "set 12", CREDIT, "update", "commit"))
                .isEqualTo("[1]");

        table.rollBack(xid);

        assertThat(table.rows()).containsExactly("1 a 15", "2 b 20");
    }

    @Tag("nightly")
    @Test
    void updateThatReturnsARowThatBeginsToMatchIsUndone() throws Exception {
        assumeFalse(dialect.hasInnoDb());
        assertThat(table.run(xid, "begin", DEBIT + " returning amount", "set 12 1 12", CREDIT, "query", "commit"))
                .isEqualTo("[[3]]");

        table.rollBack(xid);

        assertThat(table.rows()).containsExactly("1 a 15", "2 b 20");
    }

    @Tag("nightly")
    @Test
    void writeThatTheClientNeverFindsIsRefused() throws Exception {
        // The client's query draws the odd numbers, and the statement the even ones.
        assumeFalse(dialect.hasInnoDb());
        table.execute("create sequence $ts");

        assertThatThrownBy(() -> table.run(xid, "begin", ADD, "set 1 2", "update",
                "prepare update $t set amount = 0 where id = 1 and mod(nextval('$ts'), 2) = 0", "update"))
                .hasMessageContaining("has not found for its undo log");

        assertThat(table.rows()).isEqualTo(INITIAL_ROWS);
    }

    @Tag("nightly")
    @Test
    void updateByATimeWithACalendarIsUndone() throws Exception {
        table.execute("alter table $t add seen timestamp null");
        table.run("", "prepare update $t set seen = ?", "set tokyo:2026-01-01T00:00:00Z", "update");
        assertThat(table.run(xid, "prepare update $t set amount = 0 where id = ? and seen = ?",
                "set 1 tokyo:2026-01-01T00:00:00Z", "update")).isEqualTo("[1]");

        table.rollBack(xid);

        assertThat(table.rows()).isEqualTo(INITIAL_ROWS);
    }

    @Tag("nightly")
    @Test
    void reusedInsertUndoesOnlyItsOwnRows() throws Exception {
        table.run(xid, "prepare insert into $t (id, code) values (?, ?)", "set 1 unused", "set 3 c", "update",
                "set 4 d",
                "update");

        table.rollBack(xid);

        assertThat(table.rows()).isEqualTo(INITIAL_ROWS);
    }

    @Tag("nightly")
    @Test
    void batchThatSetsAParameterOnceIsUndone() throws Exception {
        assertThat(table.run(xid, DEBIT, "add 1 1 5", "add - 2 -", "batch", "batch", "add - 1 -", "clearBatch",
                "set - 2 -", "update")).isEqualTo("[[1, 1], [], 1]");
        assertThat(table.rows()).containsExactly("1 a 9", "2 b 18");

        table.rollBack(xid);

        assertThat(table.rows()).isEqualTo(INITIAL_ROWS);
    }

    @Tag("nightly")
    @Test
    void batchThatClearsItsParametersIsUndone() throws Exception {
        table.run(xid, ADD, "add 1 1", "clearParameters", "add 1 2", "batch");
        assertThat(table.rows()).containsExactly("1 a 11", "2 b 21");

        table.rollBack(xid);

        assertThat(table.rows()).isEqualTo(INITIAL_ROWS);
    }

    @Tag("nightly")
    @Test
    void batchIsRepeatedAfterALockConflict() throws Exception {
        assertThat(runAfterConflict("prepare update $t set amount = amount + 1, code = ? where id = ?",
                "add reader:x 1", "add reader:y 2", "batch").join()).isEqualTo("[[1, 1]]");
        assertThat(table.rows()).containsExactly("1 x 111", "2 y 21");

        table.rollBack(xid);

        assertThat(table.rows()).containsExactly("1 a 110", "2 b 20");
    }

    @Tag("nightly")
    @Test
    void batchOfTextsIsRepeatedAfterALockConflict() throws Exception {
        assertThat(runAfterConflict("create", "addText update $t set amount = amount + 1 where id = 1",
                "addText update $t set amount = amount + 2 where id = 1", "batch").join()).isEqualTo("[[1, 1]]");
        assertThat(table.rows()).containsExactly("1 a 113", "2 b 20");

        table.rollBack(xid);

        assertThat(table.rows()).containsExactly("1 a 110", "2 b 20");
    }

    @Tag("nightly")
    @Test
    void consumedStreamIsNotRepeated() throws Exception {
        String holder = table.application.begin();
        table.run(holder, ADD, "set 100 1", "update");

        assertThatThrownBy(() -> table.run(xid, "prepare update $t set code = ? where id = 1", "add stream:x", "batch"))
                .hasMessageContaining("parameter 1 cannot be set again");

        table.rollBack(holder);
        assertThat(table.rows()).isEqualTo(INITIAL_ROWS);
    }

    @Tag("nightly")
    @Test
    void writeWithoutAnUndoLogIsRefused() throws Exception {
        String sql = dialect.hasInnoDb()
                ? "replace into $t values (1, 'a', 0)"
                : "merge into $t t using (select 1 as id) s on (t.id = s.id) when matched then update set amount = 0";

        // Some client versions refuse it themselves.
        assertThatThrownBy(() -> table.run(xid, "prepare /* a comment */ " + sql, "update"))
                .hasMessageMatching("(?s).*(cannot undo this statement|not support the sql syntax|ParserException).*");

        assertThat(table.rows()).isEqualTo(INITIAL_ROWS);
    }

    /** Another transaction adds 100 to the first row, and commits once the client has begun to repeat the script's statement. */
    private CompletableFuture<String> runAfterConflict(String... script) {
        String holder = table.application.begin();
        table.run(holder, ADD, "set 100 1", "update");
        int executions = table.executions();
        CompletableFuture<String> results = CompletableFuture.supplyAsync(() -> table.run(xid, script));
        eventually(() -> assertThat(results.isDone() || table.executions() > executions + 3).isTrue());
        table.application.commit(holder);
        return results;
    }
}
