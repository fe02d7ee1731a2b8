package io.holdfast.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class ExcludedFaultsTest {

    @Test
    void leavesOutWhatItWasToldToAndNothingElse() {
        ExcludedFaults leftOut = ExcludedFaults.NOTHING.without(Fault.LOSS).without(Fault.CRASH, List.of(0, 3));
        assertThat(leftOut.leavesOut(Fault.LOSS, 17)).isTrue();
        assertThat(leftOut.leavesOut(Fault.CRASH, 3)).isTrue();
        assertThat(leftOut.leavesOut(Fault.CRASH, 1)).isFalse();
        assertThat(leftOut.leavesOut(Fault.KILL, 0)).isFalse();
        assertThat(ExcludedFaults.NOTHING.leavesOut(Fault.LOSS, 0)).isFalse();
    }

    @Test
    void whatItWritesItReads() {
        String text = "CRASH#0,CRASH#3,LOSS";
        assertThat(ExcludedFaults.parse(text)).hasToString(text);
        assertThat(ExcludedFaults.parse("")).hasToString("");
    }

    @Test
    void saysWhatItDoesNotUnderstand() {
        assertThatIllegalArgumentException().isThrownBy(() -> ExcludedFaults.parse("LOSS,RAIN"))
                .withMessageContaining("no fault RAIN").withMessageContaining("PARTITION");
        assertThatIllegalArgumentException().isThrownBy(() -> ExcludedFaults.parse("CRASH#x"))
                .withMessageContaining("CRASH#x");
        assertThatIllegalArgumentException().isThrownBy(() -> ExcludedFaults.parse("CRASH#-1"))
                .withMessageContaining("CRASH#-1");
    }
}
