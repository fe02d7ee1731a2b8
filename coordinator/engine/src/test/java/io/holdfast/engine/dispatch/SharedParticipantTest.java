package io.holdfast.engine.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Operation;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Concurrency limits and partitions, on a virtual clock. */
class SharedParticipantTest {

    private static final String BANK = "bank:8080";
    private static final String STOCK = "branch:stock";

    private final Bench bench = new Bench();

    private void owe(String url, String prefix, int count) {
        for (int i = 0; i < count; i++) {
            bench.dispatcher.owe(List.of(Bench.obligationAt(url, prefix + i, Operation.CONFIRM, CallPolicy.NATIVE)));
        }
    }

    @Test
    void limitCoversAllPathsAndDelaysNoOtherParticipant() {
        bench.limits = Map.of(BANK, 20);
        bench.host(BANK, 1_000, Bench.OK);
        for (int i = 0; i < 1_000; i++) {
            bench.owe(BANK + "/path" + i % 50, "g" + i, Operation.CONFIRM);
        }
        bench.host("shop", 10, Bench.OK);
        bench.owe("shop", "other", Operation.CONFIRM);

        bench.run(50_000);

        assertThat(bench.mostInFlight).containsEntry(BANK, 20);
        assertThat(bench.startedOn("shop").getFirst().atMillis).isZero();
        assertThat(bench.proposed).hasSize(1_001).hasOnlyElementsOfType(Command.Answered.class);
        assertThat(bench.dispatcher.remembersNothing()).isTrue();
    }

    @Test
    void changedLimitCountsTheCallsInFlight() {
        owe(STOCK, "early", 10);
        bench.settle().limits = Map.of(STOCK, 4);
        owe(STOCK, "late", 30);
        assertThat(bench.settle().started).hasSize(10);
        assertThat(bench.dispatcher.figures().branchBacklog()).containsEntry("stock", 30);

        bench.started.subList(0, 7).forEach(call -> call.end(Bench.OK));
        assertThat(bench.settle().dispatcher.figures().inFlight()).isEqualTo(4);
        bench.limits = Map.of(STOCK, 12);
        assertThat(bench.settle().dispatcher.figures().inFlight()).isEqualTo(12);
        bench.limits = Map.of();
        assertThat(bench.settle().dispatcher.figures().inFlight()).isEqualTo(33);
    }

    @Test
    void targetsTakeTurnsUnderOneLimitEvenWithAnOpenBreaker() {
        bench.limits = Map.of(STOCK, 1);
        bench.host(STOCK + "@a", 1_000, Bench.OK);
        bench.host(STOCK + "@b", 1_000, Bench.OK);
        bench.host(STOCK + "@c", 0, Bench.DEAD);
        for (String fence : List.of("a", "b", "c")) {
            owe(STOCK + "@" + fence, fence, 100);
        }

        bench.run(39_500);

        assertThat(bench.startedOn(STOCK + "@a")).hasSize(20);
        assertThat(bench.startedOn(STOCK + "@b")).hasSize(20);
        assertThat(bench.dispatcher.figures().unreachable()).containsExactly(STOCK + "@c");
    }

    @ParameterizedTest
    @CsvSource({"bank, 2", "bank:80, 2", "bank:443, 10"})
    void defaultPortIsOptional(String participant, int started) {
        bench.limits = Map.of(participant, 2);
        owe("http://bank/pay", "g", 10);

        assertThat(bench.settle().started).hasSize(started);
    }

    @Test
    void hostCoversAllItsPorts() {
        bench.limits = Map.of("bank", 2);
        owe("http://bank:8080/pay", "a", 10);
        owe("http://bank:8081/pay", "b", 10);

        assertThat(bench.settle().started).hasSize(2);
    }

    @Test
    void limitedCallsDoNotAskForMoreWorkers() {
        bench.limits = Map.of(BANK, 5);
        owe("http://" + BANK, "g", 100);
        bench.settle().room = 0;

        assertThat(bench.dispatcher.figures().waitingForRoom()).isZero();
    }

    @Test
    void eachPartitionHasItsOwnBreaker() {
        bench.host(STOCK, 0, Bench.DEAD);
        owe(STOCK, "acme:", 10);
        owe(STOCK, "beta:", 10);
        bench.run(100).host(STOCK, 0, Bench.OK);
        owe(STOCK, "zeta:", 10);

        assertThat(bench.settle().proposed(Command.Answered.class)).hasSize(10);
        assertThat(bench.dispatcher.figures().branchBacklog()).containsEntry("stock", 20);
        bench.dispatcher.reachable(STOCK, "acme");
        assertThat(bench.settle().dispatcher.figures().unreachable()).containsExactly("branch:stock (beta)");
        bench.dispatcher.reachable(STOCK, "");
        assertThat(bench.settle().proposed(Command.Answered.class)).hasSize(30);
    }

    @ParameterizedTest
    @CsvSource({"http://Bank/pay, bank:80", "https://bank/pay, bank:443", "http://[::1]/pay, [::1]:80",
            "bank:9000/bank.Bank/Pay, bank:9000", "branch:stock@a~b/c, branch:stock",
            "discovery:///bank/bank.Bank/Pay, service:bank"})
    void addressNamesItsParticipant(String url, String participant) {
        assertThat(Address.participant(url)).isEqualTo(participant);
    }
}
