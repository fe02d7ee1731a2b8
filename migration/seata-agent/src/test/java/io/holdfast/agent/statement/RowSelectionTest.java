package io.holdfast.agent.statement;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.agent.sql.Tokens;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RowSelectionTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            update t set a = 1 where (t.id = ? and a > 0)                  | true
            update t set a = 1 where s in (1, 2) and id = ? returning a    | true
            update t set a = 1 where id = ? and (a = 1 or b = 2)           | true
            select a from t x where x.id = ? for no key update of x nowait | true
            delete from t where id = ? and s in (1, 2) or a = 1            | false
            delete from t where id = ? and s like ? or a = 1               | false
            delete from t where id = ?::uuid and a > 0                     | true
            select a from t where id = cast(? as uuid) for update          | true
            delete from t where id = a::uuid                               | false
            delete from t where id::int = ?                                | false
            delete from t where id = ?::uuid or a = 1                      | false
            delete from t where not id = ?                                 | false
            delete from t where id = a                                     | false
            select count(*) from t where id = ? for update                 | false
            """)
    void recognizesASelectionByKey(String sql, boolean isByKey) {
        assertThat(RowSelection.of(sql, true).filter(rows -> rows.determines(List.of("id"))).isPresent())
                .as(sql).isEqualTo(isByKey);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            update t set a = 1 where (id = ?)                      | false
            update t set a = 1 where shop = ? and code = ?         | false
            update t set a = 1 where shop = ? and state = 1        | false
            update t set a = 1 where id = ? and state = 1          | true
            delete from t where id = ? and (a is null or a like ?) | true
            """)
    void recognizesAGuardBesideAKey(String sql, boolean isGuarded) {
        assertThat(
                RowSelection.of(sql, true).orElseThrow().isGuardedBy(List.of(List.of("id"), List.of("code", "shop"))))
                .isEqualTo(isGuarded);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            update t set a = 1 where id in (?, ?, ?) and a > 0        | 3
            update t set a = 1 where code in (1, 2) and shop = ?      | 2
            update t set a = 1 where code in (1, 2)                   | 1
            update t set a = 1 where id = ? and state in (1, 2)       | 1
            delete from t where id not in (1, 2)                      | 1
            delete from t where shop = ? and (a = 1 or a = 2)         | 1
            delete from t where (id = 1 or id = 2) and a > 0          | -1
            delete from t where id = any(?) and a > 0                 | -1
            delete from t where (shop, code) in ((1, 2), (1, 3))      | -1
            """)
    void countsTheKeysOfAList(String sql, int rows) {
        assertThat(RowSelection.of(sql, true).orElseThrow()
                .countNamedRows(Tokens.split(sql, true).get(0), List.of(List.of("id"), List.of("code", "shop")))
                .orElse(-1))
                .isEqualTo(rows);
    }
}
