package io.holdfast.agent.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpsertTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"on duplicate key update id = id | true | true",
            "on duplicate key update id = last_insert_id(id) | true | true",
            "on duplicate key update amount = amount + values(amount) | false | false",
            "on duplicate key update amount = ?, version = version + 1 | false | true",
            "on conflict (ref) do update set ref = excluded.ref | true | true",
            "on conflict (owner, ref) do update set ref = entry.ref returning id | true | true",
            "on conflict (ref) do update set amount = excluded.amount + 1 | true | true",
            "on conflict (ref) do update set amount = excluded.amount where entry.amount = 0 | false | false",
            "on conflict do nothing | false | false"})
    void classifiesTheUpdateOfADuplicate(String clause, boolean hidesDuplicate, boolean replacesValues) {
        Upsert upsert = Upsert
                .of(Tokens.split("insert into entry values (?) " + clause, clause.startsWith("on conflict")).get(0));

        assertThat(upsert.hidesDuplicate()).isEqualTo(hidesDuplicate);
        assertThat(upsert.replacesValues()).isEqualTo(replacesValues);
    }
}
