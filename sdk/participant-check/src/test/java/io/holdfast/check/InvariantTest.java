package io.holdfast.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InvariantTest {

    private static final Amounts AMOUNTS = Amounts
            .of(Map.of("free", 3, "held", 2, "paid", "0.10", "row", Map.of("n", 7), "name", "tea"));

    @ParameterizedTest
    @ValueSource(strings = {"free + held = 5", "free+held==5", "free - held * 2 = -1", "(free - held) * 2 >= 2",
            "free / held = 1.5", "paid * 10 = 1", "row.n != free", "-free < held", "held <= 2", "free > held",
            "free / 3 * 3 = 3"})
    void aTrueOneHolds(String text) {
        assertThat(Invariant.parse(text).holds(AMOUNTS)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"free + held = 6", "free < held", "held != 2", "free - held - 1 = 2"})
    void aFalseOneDoesNot(String text) {
        assertThat(Invariant.parse(text).holds(AMOUNTS)).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            free + held         | at its end; expected: one of =
            free = 5 = 5        | at "= 5"; expected: the end
            free + = 5          | at "= 5"; expected: a number
            (free = 5           | at "= 5"; expected: )
            free => 5           | at "=> 5"
            1.2.3 = free        | a number such as 5 or 0.5
            free = exec("rm")   | expected: the end
            """)
    void anUnreadableOneIsRefusedWithThePlace(String text, String said) {
        assertThatThrownBy(() -> Invariant.parse(text)).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(said);
    }

    @Test
    void whatItCannotSayIsAnError() {
        assertThatThrownBy(() -> Invariant.parse("free / (held - 2) = 1").holds(AMOUNTS)).hasMessageContaining("by 0");
        assertThatThrownBy(() -> Invariant.parse("name = 1").holds(AMOUNTS)).hasMessageContaining("refers to name");
        assertThatThrownBy(() -> Invariant.parse("(".repeat(2_000))).hasMessageContaining("2000 characters");
    }

    @Test
    void amountsComeInEveryShape() {
        record Row(int free, List<Long> held) {}
        assertThat(Amounts.of(new Row(5, List.of(1L, 2L)))).hasToString("free 5  held.0 1  held.1 2");
        assertThat(Amounts.of(4.50)).hasToString("amount 4.5");
        assertThatThrownBy(() -> Amounts.of(Map.of("name", "tea")))
                .hasMessageContaining("the amounts contain no number");
        assertThatThrownBy(() -> Amounts.of("1e999999999")).hasMessageContaining("the amounts contain no number");
    }
}
