package io.holdfast.engine.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Operation;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Outcome.Obligation;
import java.util.List;
import org.junit.jupiter.api.Test;

class RebindTest {

    private final Bench bench = new Bench();

    private static Obligation action(String address) {
        return Bench.obligationAt(address, "g", Operation.ACTION, CallPolicy.NATIVE);
    }

    private void bindWhileInFlight() {
        bench.dispatcher.owe(List.of(action("branch:stock")));
        bench.settle();
        bench.dispatcher.rebind(List.of(action("branch:stock@a/x").transaction()));
    }

    @Test
    void originAndRouteSplitNeitherTargetsNorEndpoints() {
        for (String parts : List.of("", "~o", "/r", "~o/r")) {
            assertThat(Address.authority("branch:stock@a" + parts)).isEqualTo("branch:stock@a");
            assertThat(Address.path("branch:stock@a" + parts)).isEmpty();
        }
    }

    @Test
    void theResponseOfTheCallInFlightCounts() {
        bindWhileInFlight();

        bench.started.getFirst().end(Bench.OK);
        bench.run(10_000);

        assertThat(bench.started).hasSize(1);
        assertThat(bench.proposed(Command.Answered.class)).hasSize(1);
    }

    @Test
    void retriesUseTheBoundAddressAndItsBreaker() {
        bindWhileInFlight();
        bench.host("branch:stock@a", 1, Bench.DEAD);

        bench.started.getFirst().end(Bench.STATUS_500);
        bench.run(120_000);

        assertThat(bench.started.stream().skip(1).map(one -> one.call.url())).containsOnly("branch:stock@a/x");
        assertThat(bench.dispatcher.figures().unreachable()).containsExactly("branch:stock@a");
    }

    @Test
    void aMovedCallIsForgottenWhenItIsWithdrawn() {
        bindWhileInFlight();
        bench.started.getFirst().end(Bench.STATUS_500);

        bench.withdraw(action("branch:stock@a/x"));
        bench.run(10_000);

        assertThat(bench.started).hasSize(1);
        assertThat(bench.dispatcher.remembersNothing()).isTrue();
    }
}
