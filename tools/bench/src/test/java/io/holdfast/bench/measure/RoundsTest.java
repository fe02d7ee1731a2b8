package io.holdfast.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoundsTest {

    private static final Rounds.Plan PLAN = new Rounds.Plan(1, 6, 400);

    @Test
    void ratiosAreTakenTurnByTurnBecauseMachinesDrift() {
        Rounds rounds = Rounds.of(List.of(measured(100), measured(10), measured(1_000)),
                List.of(measured(50), measured(5), measured(500)));
        assertThat(rounds.ratio()).isEqualTo(0.5);
        assertThat(rounds.baseline().opsPerSecond()).isEqualTo(100);
        assertThat(rounds.holdfast().opsPerSecond()).isEqualTo(50);
    }

    @Test
    void theMedianOfTwoTurnsIsTheirMean() {
        Rounds rounds = Rounds.of(List.of(measured(100), measured(200)), List.of(measured(100), measured(200)));
        assertThat(rounds.baseline().opsPerSecond()).isEqualTo(150);
    }

    @Test
    void floorAndProductAlternate() throws Exception {
        List<String> order = new ArrayList<>();
        Rounds rounds = Rounds.take(PLAN, plan -> note(order, "floor", plan), plan -> note(order, "product", plan),
                line -> {
                });
        assertThat(order).containsExactly("floor", "product", "floor", "product");
        assertThat(rounds.count()).isEqualTo(2);
    }

    @Test
    void warmUpGoesOnAsLongAsItGetsFaster() throws Exception {
        double[] rate = {100};
        int[] slices = {0};
        Rounds rounds = Rounds.take(PLAN, plan -> measured(100), plan -> {
            slices[0]++;
            rate[0] *= slices[0] < 8 ? 1.5 : 1;
            return measured(rate[0]);
        }, line -> {
        });
        assertThat(rounds.baselineWarmUpMillis()).isEqualTo(400);
        assertThat(rounds.holdfastWarmUpMillis()).isEqualTo(1_000);
    }

    @Test
    void aTurnWithoutAnAnswerIsNoFigure() {
        assertThatThrownBy(() -> Rounds.take(PLAN, plan -> measured(0), plan -> measured(1), line -> {
        })).hasMessageContaining("no call completed");
    }

    /** Warm-up slices are shorter than rounds. */
    private static Measured note(List<String> order, String who, Callers.Plan plan) {
        if (plan.millis() == 3_000) {
            order.add(who);
        }
        return measured(100);
    }

    private static Measured measured(double opsPerSecond) {
        return new Measured(opsPerSecond, 1, 1, 1, 1);
    }
}
