package io.holdfast.agent.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcedureBodiesTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            begin declare exit handler for sqlexception rollback | true
            begin start transaction                              | true
            if done then commit work and chain                   | true
            truncate ledger                                      | true
            create table ledger (id int)                         | true
            rollback work to savepoint before_fee                | false
            create or replace temporary table sums (id int)      | false
            drop temporary table sums                            | false
            update entry set commit = truncate(fee, 2), note = 'commit' | false
            """)
    void recognizesTheEndOfATransaction(String statement, boolean ends) {
        assertThat(ProcedureBodies.endsTransaction(Tokens.split(statement, false).get(0))).isEqualTo(ends);
    }
}
