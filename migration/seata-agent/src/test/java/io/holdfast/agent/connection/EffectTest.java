package io.holdfast.agent.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Tokens;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EffectTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            MYSQL      | /* ping */ SELECT replace(a, 'x', 'for update'), `into` FROM t | NONE  | t
            MYSQL      | select 'a\\'; delete from u' from t # for update               | NONE  | t
            POSTGRESQL | select 'a\\'; delete from u -- '                               | WRITE | u
            POSTGRESQL | select $x$; delete from u $x$ from t                           | NONE  | t
            MYSQL      | (select * from s.`T` as a, u b /*!50000 for update */)         | LOCK  | t u
            MYSQL      | select * from t join u using (id) lock in share mode           | LOCK  | t u
            POSTGRESQL | select * from "t" for no key update of t                       | LOCK  | t
            POSTGRESQL | with d as (delete from t returning *) select 1                 | WRITE | t
            POSTGRESQL | explain analyze update only t set a = 1, b = 2                 | WRITE | t
            POSTGRESQL | select * into u from t                                         | WRITE | u t
            POSTGRESQL | copy t to stdout                                               | NONE  | t
            MYSQL      | insert ignore t values (1) on duplicate key update a = 1       | WRITE | t
            POSTGRESQL | select extract(year from d), x.from from (t join u on a), v    | NONE  | t u v
            POSTGRESQL | select 1 from unnest(?) n, lateral (table t) x order by a, b   | NONE  | t
            POSTGRESQL | with t as (select * from t), c as (select 1) select from c, t  | NONE  | t
            POSTGRESQL | update t set a = 1, b = 2 from u, v where a is distinct from b | WRITE | t u v
            POSTGRESQL | select * from t a, u b for update of a, b                      | LOCK  | t u
            MYSQL      | (select 1 from dual) union select 1 from t straight_join u     | NONE  | t u
            MYSQL      | insert into t (a, b) values (1, 2), ((select a from u), 3)     | WRITE | t u
            MYSQL      | select a / 100. from 2027_t, window, only, lateral             | NONE  | 2027_t window only lateral
            POSTGRESQL | select a from delayed, set window w as (), x as ()             | NONE  | delayed set
            MYSQL      | select a into @a from {oj t left join u on a}                  | NONE  | t u
            POSTGRESQL | with recursive c(a, b) as (select from c, t) select from c     | NONE  | t
            MYSQL      | {call p(?)}                                                    | WRITE | ~~
            MYSQL      | set @@autocommit = 1                                           | END   | ~~
            """)
    void classifiesTheLastStatement(Driver driver, String text, Effect effect, String tables) {
        Tokens sql = Tokens.split(text, driver == Driver.POSTGRESQL).getLast();
        assertThat(Effect.of(sql)).isEqualTo(effect);
        assertThat(String.join(" ", Tables.of(sql))).isEqualTo(tables);
    }

    @Test
    void longLiteralDoesNotOverflowTheStack() {
        assertThat(Tokens.split("select '" + "a\\';".repeat(100_000) + "'", false)).hasSize(1);
    }
}
