package io.holdfast.engine.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Operation;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CurrentErrorTest {

    private final Bench bench = new Bench();

    @Test
    void callBehindAnOpenBreakerShowsItsCause() {
        bench.host("p:1", 1, Bench.DEAD);
        IntStream.range(0, 10).forEach(i -> bench.owe("p:1", "g" + i, Operation.CONFIRM));
        bench.run(10);
        bench.owe("p:1", "late", Operation.CONFIRM);
        bench.settle();
        assertThat(bench.dispatcher.pending("late")).map(call -> call.attempts() + " " + call.lastError())
                .containsExactly("0 refused");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void ongoingReplacesTheLoggedErrorOnce(int retryLimit) {
        bench.host("p:1", (call, attempt) -> new Bench.Answer(1, attempt <= 2 ? Bench.DEAD : Bench.ONGOING));
        bench.owe("p:1", "g", Operation.ACTION, new CallPolicy(3_000, 1_000, 300_000, 2_000, retryLimit));
        bench.run(600_000);
        assertThat(bench.proposed(Command.ErrorNoted.class)).map(Command.ErrorNoted::detail).containsOnlyOnce("ongoing")
                .endsWith("ongoing");
    }
}
