package io.holdfast.move.gate;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.migration.settings.MoveFile;
import io.holdfast.migration.settings.Settings.Gates;
import io.holdfast.migration.settings.Step;
import io.holdfast.move.data.Evidence.Copies;
import io.holdfast.move.data.Instance;
import io.holdfast.move.data.Side;
import io.holdfast.move.gate.Verdict.Level;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class GateRulesTest {

    private static final Gates GATES = MoveFile.parse("test", """
            {service: s, journal: "jdbc:x", old: {engine: "http://a"}, new: {engine: "http://b"}}""").gates();

    /** @param bucket a step of time; each is five percent longer */
    private static Side side(String name, long requests, long failed, long left, int bucket) {
        return new Side(name, requests, failed, 0, left, new TreeMap<>(java.util.Map.of(bucket, requests)));
    }

    private static GateInputs inputs(Side old, Side fresh) {
        return new GateInputs(Step.parse("5%"), old, fresh, 1_000, 0, 0, 0, new Copies(0, 0),
                List.of(new Instance("a", 7, 10)), 7);
    }

    private static String bad(GateInputs inputs) {
        return GateRules.judge(GATES, inputs).stream().filter(verdict -> verdict.level() != Level.GOOD)
                .map(verdict -> verdict.gate() + " " + verdict.level()).collect(Collectors.joining(", "));
    }

    @Test
    void eachGateHasItsBound() {
        Side old = side("old", 10_000, 10, 0, 60);
        assertThat(bad(inputs(old, side("new", 1_000, 5, 5, 60)))).isEmpty();
        assertThat(bad(inputs(old, side("new", 1_000, 40, 0, 60)))).isEqualTo("failed BAD_AT_ONCE");
        assertThat(bad(inputs(old, side("new", 1_000, 0, 0, 75)))).as("twice as slow").isEqualTo("slow BAD");
        assertThat(bad(inputs(old, side("new", 1_000, 0, 50, 60)))).isEqualTo("changedOver BAD");
        assertThat(
                bad(new GateInputs(Step.parse("5%"), old, side("new", 1_000, 0, 0, 60), 100, 1, 1, 2, new Copies(0, 0),
                        List.of(new Instance("a", 6, 10)), 7)))
                .isEqualTo("mismatches BAD_AT_ONCE, least WAIT, callers WAIT, instances WAIT");
    }

    @Test
    void whatTheOldSideDidWrongSendsItNothingBack() {
        Side side = side("old", 1_000, 0, 0, 60);
        assertThat(bad(new GateInputs(Step.parse("5%"), side, side, 1_000, 0, 1, 0, new Copies(0, 0), List.of(), 7)))
                .isEqualTo("mismatches WAIT");
    }

    /** At 100 % the old side is known from its last requests alone, and 200 of 10,000 can be free of failures by chance. */
    @Test
    void aRateFromFewRequestsIsNoProof() {
        Side few = side("old", 200, 0, 0, 60);
        assertThat(bad(inputs(few, side("new", 60_000, 600, 0, 60)))).isEmpty();
        assertThat(bad(inputs(few, side("new", 60_000, 3_000, 0, 60)))).isEqualTo("failed BAD_AT_ONCE");
        assertThat(bad(inputs(side("old", 60_000, 60, 0, 60), side("new", 60_000, 600, 0, 60))))
                .isEqualTo("failed BAD_AT_ONCE");
    }

    @Test
    void copiesCountAtTheirStepOnly() {
        Side old = side("old", 1_000, 0, 0, 60);
        GateInputs shadow = new GateInputs(Step.parse("shadow"), old, Side.empty("new"), 1_000, 0, 0, 0,
                new Copies(1_000, 20), List.of(), 7);
        assertThat(bad(shadow)).isEqualTo("differs WAIT");
    }

    /** 300 days of windows, judged every five seconds, would be five million; these are as many as a test can afford. */
    @Test
    @Tag("extended")
    void chanceAloneIsNoFailure() {
        Random random = new Random(7);
        int alarms = 0;
        for (int window = 0; window < 300_000; window++) {
            long failed = 0;
            for (int request = 0; request < 200; request++) {
                failed += random.nextInt(1_000) == 0 ? 1 : 0;
            }
            Side fresh = side("new", 200, failed, 0, 60);
            alarms += bad(inputs(side("old", 10_000, 10, 0, 60), fresh)).isEmpty() ? 0 : 1;
        }
        assertThat(alarms).isLessThanOrEqualTo(1);
    }

    private static Side mix(long messages, int messageBucket, long sagas) {
        return side("any", messages, 0, 0, messageBucket).inClass("@msg")
                .plus(side("any", sagas, sagas / 10, 0, 140).inClass("@saga+wait"));
    }

    @Test
    void eachModeIsComparedWithItself() {
        assertThat(bad(inputs(mix(9_800, 40, 200), mix(100, 40, 900)))).isEmpty();
        assertThat(bad(inputs(mix(5_000, 40, 5_000), mix(500, 100, 500)))).isEqualTo("slow BAD");
    }

    @Test
    void jitterAndMissingLatenciesAreNotSlow() {
        Side fresh = side("new", 1_000, 0, 0, 50);
        assertThat(bad(inputs(side("old", 1_000, 0, 0, 20), fresh))).isEmpty();
        assertThat(bad(inputs(new Side("old", 1_000, 0, 0, 0, new TreeMap<>()), side("new", 1_000, 0, 0, 99))))
                .isEmpty();
    }

    @Test
    void stalledSagasRollBackOnlyIfTheOldEngineCompletesItsOwn() {
        Side stalled = new Side("new", 300, 0, 250, 0, new TreeMap<>()).inClass("@saga");
        assertThat(GateRules.stalled(GATES, side("old", 300, 0, 0, 20).inClass("@saga"), stalled).level())
                .isEqualTo(Level.BAD);
        assertThat(GateRules.stalled(GATES, stalled, stalled).level()).isEqualTo(Level.GOOD);
        assertThat(GateRules.stalled(GATES, Side.empty("old"), stalled).level()).isEqualTo(Level.WAIT);
    }
}
