package io.holdfast.router;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ToldTest {

    @Test
    void bothNamesOfAnOutcomeAreEquivalent() {
        assertThat(List.of(Told.committed(), Told.yes())).containsOnly(new Told(Told.Answer.YES, ""));
        assertThat(List.of(Told.rejected("sold_out"), Told.no("sold_out")))
                .containsOnly(new Told(Told.Answer.NO, "sold_out"));
        assertThat(List.of(Told.rejected(null), Told.no(null))).containsOnly(new Told(Told.Answer.NO, ""));
        assertThat(List.of(Told.pending(), Told.later())).containsOnly(new Told(Told.Answer.LATER, ""));
    }
}
