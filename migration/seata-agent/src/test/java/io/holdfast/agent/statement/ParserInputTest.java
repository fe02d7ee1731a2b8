package io.holdfast.agent.statement;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ParserInputTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            for update of a1_0                     | FOR UPDATE
            for no key update                      | FOR UPDATE
            For No Key Update Of a nowait;         | FOR UPDATE nowait;
            for update of a skip locked /* lock */ | FOR UPDATE skip locked
            for update of a, b                     | for update of a, b
            for key share                          | for key share
            and note = 'for no key update'         | and note = 'for no key update'
            """)
    void onlyTheExclusiveLockOfOneTableIsRewritten(String clause, String expected) {
        String query = "select " + "a.balance, ".repeat(50) + "a.id from account a where a.id = ? ";

        assertThat(ParserInput.of(query + clause, true)).isEqualTo(query + expected);
    }
}
