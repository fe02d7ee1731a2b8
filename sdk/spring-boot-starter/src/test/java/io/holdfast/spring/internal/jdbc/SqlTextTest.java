package io.holdfast.spring.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SqlTextTest {

    @ParameterizedTest
    @ValueSource(strings = {"select 1; update t set a = 1", "set search_path = s; delete from t",
            "select ';'; insert into t values (1);", "select 'C:\\'; update t set a = 'b'",
            "select 'it\\'s'; update t set a = 'it\\'s'"})
    void aWriteAfterAnotherStatementCounts(String sql) {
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
}
