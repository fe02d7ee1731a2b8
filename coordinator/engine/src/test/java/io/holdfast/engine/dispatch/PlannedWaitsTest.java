package io.holdfast.engine.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Operation;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command.WaitPlanned;
import io.holdfast.core.Outcome.Obligation;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlannedWaitsTest {

    private static final Result SLEEP = new Result.Ongoing("", 600_000);

    private final Bench bench = new Bench();

    @ParameterizedTest
    @CsvSource({"6, ACTION, 60001, 1", "6, ACTION, 60000, 0", "6, ACTION, 0, 0", "6, CONFIRM, 60001, 0",
            "6, COMPENSATE, 60001, 0", "5, ACTION, 60001, 0"})
    void onlyALongDelayOfAnActionIsPlanned(int version, Operation operation, long delayMillis, int records) {
        bench.rulesVersion = version;
        bench.host("p:1", 1, new Result.Ongoing("", delayMillis));
        bench.owe("p:1", "g", operation);
        assertThat(bench.run(30_000).proposed(WaitPlanned.class)).hasSize(records);
    }

    @Test
    void waitsThatAlternateWithFailuresAreNotPlanned() {
        bench.rulesVersion = WaitPlanned.SINCE_VERSION;
        bench.host("p:1", (call, attempt) -> new Bench.Answer(1, attempt % 2 == 1 ? Bench.DEAD : SLEEP));
        bench.owe("p:1", "g", Operation.ACTION);
        assertThat(bench.run(3_600_000).proposed(WaitPlanned.class)).hasSize(1);
    }

    @Test
    void remainingWaitIsLoggedWhenTheOtherBranchEnds() {
        bench.rulesVersion = WaitPlanned.SINCE_VERSION;
        bench.host("p:1", 0, SLEEP);
        bench.host("q:1", 1, Bench.DEAD);
        Obligation sleeping = Bench.obligation("p:1", "g", Operation.ACTION, CallPolicy.NATIVE);
        Obligation failing = Bench.obligation("q:1", "g", Operation.ACTION, CallPolicy.NATIVE);
        Transaction saga = new Transaction(sleeping.transaction().terms(), sleeping.transaction().state(),
                List.of(sleeping.branch(), failing.branch()), "", 0, 0, 0, 0, 0, "", "", List.of());
        Obligation other = new Obligation(saga, 1, Operation.ACTION);
        bench.dispatcher.owe(List.of(new Obligation(saga, 0, Operation.ACTION), other));
        assertThat(bench.run(100_000).proposed(WaitPlanned.class)).isEmpty();
        bench.withdraw(other);
        assertThat(bench.proposed(WaitPlanned.class)).containsExactly(new WaitPlanned("g", List.of(0), 500_000));
    }
}
