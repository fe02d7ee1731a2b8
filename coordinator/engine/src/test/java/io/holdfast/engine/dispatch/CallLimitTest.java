package io.holdfast.engine.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Operation;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallLimitTest {
    private final Bench bench = new Bench();

    @ParameterizedTest
    @CsvSource({"0,256", "8,256", "600,600", "5000,1024"})
    void limitGrowsToTheConnectedSlots(int slots, int limit) {
        bench.slots = slots;
        owe("g", 5_000);
        bench.run(1_000);
        assertThat(bench.mostInFlight).containsEntry("p:1", limit);
    }

    @ParameterizedTest
    @CsvSource({"1000,256", "11000,64"})
    void onlyALongGapRestartsTheRamp(int gapMillis, int limit) {
        owe("g", 300);
        bench.run(gapMillis);
        owe("h", 300);
        assertThat(bench.settle().dispatcher.figures().inFlight()).isEqualTo(limit);
    }

    private void owe(String prefix, int calls) {
        bench.host("p:1", 20, Bench.OK);
        for (int i = 0; i < calls; i++) {
            bench.owe("p:1", prefix + i, Operation.CONFIRM);
        }
    }
}
