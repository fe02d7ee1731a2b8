package io.holdfast.spring.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SqlTextTest {

    @ParameterizedTest
    @ValueSource(strings = {"select 1; update t set a = 1", "set search_path = s; delete from t",
            "select ';'; insert into t values (1);", "select 'C:\\'; update t set a = 'b'",
            "select 'it\\'s'; update t set a = 'it\\'s'",
            "set statement max_statement_time=5 for insert into t values (1)",
            "explain analyze update t set a = 1", "explain (analyze, buffers) delete from t",
            "select * into copy from t",
            "/*!insert into t*/ select 1", "with x as (delete from t returning *) select * from x",
            "with x as (select 1 for update) insert into t select * from x", "# note\nupdate t set a = 1",
            "# the buyer's order\ninsert into t # it's new\nvalues (1);", "select 5--1; insert into t values (1)",
            "select 1 # it's first\n; delete from t # it's last"})
    void aWriteInsideOrAfterAnotherStatementCounts(String sql) {
        assertThat(SqlText.mayChangeData(sql)).isTrue();
        assertThat(SqlText.onlyReads(sql)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"select 1;", "select 1; select 2", "select 'a; update'", "select 'it''s; update'",
            "select 'it\\'s; update'", "select 1 -- note; update", "select /* a; update */ 1", "select $$a; update$$",
            "select \"a; update\" from t"})
    void aSemicolonInATextOrCommentEndsNothing(String sql) {
        assertThat(SqlText.onlyReads(sql)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"# note\nselect 1", "select 1; # done", "# it's\nselect a # it's\nfrom t;",
            "select a #> '{b}' from t; select 2", "desc t", "explain update t set a = 1",
            "with x as (select * from t) select count(*) from x where op <> 'DELETE'",
            "with x as (select * from t for update) select * from x",
            "with x as (select insert('ab', 1, 1, 'c')) select * from x",
            "set statement max_statement_time=5 for select 1", "select a into @a from t", "select 'into' from t"})
    void theseAreQueries(String sql) {
        assertThat(SqlText.onlyReads(sql)).isTrue();
        assertThat(SqlText.mayChangeData(sql)).isFalse();
    }
}
