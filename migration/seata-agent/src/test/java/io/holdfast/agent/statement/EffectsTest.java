package io.holdfast.agent.statement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EffectsTest {

    @ParameterizedTest
    @ValueSource(strings = {"replace into t values (1)", "insert ignore into t values (1)",
            "insert into t values (1) on conflict do nothing",
            "insert into t values (1)\n\n\n\non duplicate key update a = 1", "insert into t select 1", "call p()",
            "commit", "use other",
            "with d as (delete from t returning *) select * from d", "select * into u from t",
            "update t, u set t.a = 1",
            "update t set a = 1 from u", "delete t from t join u on t.a = u.a", "update s.t set a = 1",
            "select a from t for share",
            "select a from t lock in share mode", "select (select a from t for update)",
            "select a from t, u for update",
            "select ';'; delete from t", "explain analyze delete from t", "set search_path = other", ""})
    void statementThatTheClientCannotLockOrUndoIsRefused(String sql) {
        assertThatThrownBy(() -> Effects.of(sql, true)).isInstanceOf(Unverifiable.class);
        assertThatThrownBy(() -> Effects.of(sql, false)).isInstanceOf(Unverifiable.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {
            "UPDATE stock SET count = count - ?, value = ?, status = ?, type = ?, date = now()\n\n\n WHERE code = ?;",
            "update `order` o set o.`desc` = 'it\\'s', name = \"x\" where o.id = ? # note",
            "delete a1_0 from account a1_0 where a1_0.id=?",
            "update t set a = case when b > ? then 1 else 0 end, c = if(d > 0, 1, 2) where id = ?",
            "insert into t value (?)",
            "insert into user (id, comment, level) values (default, ?, ?)"})
    void ordinaryWriteIsAccepted(String sql) {
        assertThat(Effects.of(sql, false)).isInstanceOf(Effect.Write.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            id = 1 and a in (1, 2) and b is null  | true  | true
            a in (1) and id = 1                   | true  | true
            id = 1 and a in (1, 2) or b = 1       | true  | false
            id = 1 and a between 1 and 2 or b = 1 | true  | false
            id = 1 and (a = 1 or b = 1)           | false | true
            id = 1 and a < now()                  | false | true
            a = 1 limit 1                         | false | false
            not id = 1                            | false | false
            """)
    void conditionIsTrustedOnlyIfTheClientCanRepeatIt(String where, boolean isRepeatable, boolean determinesKey)
            throws Exception {
        Condition condition = ((Effect.LockingRead) Effects.of("select a from t where " + where + " for update",
                false)).condition;

        assertThat(condition.isRepeatable(List.of(Map.of()), () -> condition.determines(List.of("id"))))
                .isEqualTo(isRepeatable);
        assertThat(condition.determines(List.of("id"))).isEqualTo(determinesKey);
    }

    @Test
    void summaryHasNoValues() {
        assertThat(new SqlText("update t1 set pin = 1234, a = 'secret', b = $x$secret$x$", true).summary())
                .isEqualTo("update t1 set pin = ?, a = '', b = ''");
    }
}
