package io.holdfast.processor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Both names of a {@code Holdfast} method get the same checks. */
class AliasesTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            held  | resume   | (gid).and(stock::reserve, gid)       | K05
            held  | resume   | (gid).run()                          | K04
            ask   | status   | (gid)                                | K04
            offer | register | (Stock.class, stock, null).sell(gid) | K01
            """)
    void aliasGetsTheFindingsOfTheOriginal(String original, String alias, String rest, String code) {
        assertThat(findings(alias + rest)).isEqualTo(findings(original + rest)).singleElement().asString()
                .contains("[holdfast " + code + "]");
    }

    private static List<String> findings(String call) {
        Program program = Program
                .of("class Orders { Holdfast holdfast; Stock stock; void pay(String gid) { holdfast." + call + "; } }");
        return Javac.check(program, new HoldfastProcessor()).stream().map(finding -> finding.text()).toList();
    }
}
