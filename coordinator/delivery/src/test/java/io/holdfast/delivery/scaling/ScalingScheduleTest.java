package io.holdfast.delivery.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.Settings;
import io.holdfast.admission.settings.SettingsParser;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScalingScheduleTest {

    private final ScalingRule rule = new ScalingRule(86, 324);
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final LiveSettings settings = new LiveSettings(Settings.EMPTY);
    private Instant now = Instant.EPOCH;
    private final ScalingSchedule schedule = new ScalingSchedule(settings, () -> now);

    private void plan(String entry) throws Exception {
        settings.update(SettingsParser.parse("settings", "schedule:\n- {" + entry + "}\nversion: 1\n").settings());
    }

    private int wantedAt(Instant time) {
        while (now.isBefore(time)) {
            now = now.plusSeconds(1);
            rule.schedule(now.toEpochMilli(), schedule.workers());
            rule.see(new ScalingRule.Sample(now.toEpochMilli(), 0, 0.1));
        }
        return rule.wanted();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
            "from: 2026-11-11 19:30, to: 2026-11-12 02:00, zone: Asia/Shanghai | 2026-11-11T11:30:00Z | 2026-11-11T18:00:00Z",
            "daily: 19:30-04:00, zone: Europe/Berlin | 2026-03-28T18:30:00Z | 2026-03-29T02:00:00Z",
            "daily: 19:30-04:00, zone: Europe/Berlin | 2026-10-24T17:30:00Z | 2026-10-25T03:00:00Z"})
    void workersArriveAtTheStartAndLeaveWithinFiveMinutesOfTheEnd(String period, Instant start, Instant end)
            throws Exception {
        plan(period + ", workers: 324");
        now = start.minusSeconds(120);
        assertThat(wantedAt(start.minusSeconds(1))).isEqualTo(86);
        assertThat(wantedAt(start.plusSeconds(1))).isEqualTo(324);
        assertThat(wantedAt(end.minusSeconds(1))).isEqualTo(324);
        assertThat(wantedAt(end.plusSeconds(30))).isEqualTo(243);
        assertThat(wantedAt(end.plusSeconds(300))).isEqualTo(86);
    }

    private static int changesUnderSawTooth(int periodSeconds, int scheduled) {
        ScalingRule scaling = new ScalingRule(2, 8);
        int changes = 0;
        for (int second = 0; second < 600; second++) {
            int before = scaling.wanted();
            scaling.schedule(1_000L * second, scheduled);
            scaling.see(new ScalingRule.Sample(1_000L * second, 200 * (second % periodSeconds) / periodSeconds, 0.1));
            changes += scaling.wanted() == before ? 0 : 1;
        }
        return changes;
    }

    @ParameterizedTest
    @CsvSource({"10", "60", "180", "300"})
    void scheduleAddsNoChangesUnderASawTooth(int periodSeconds) {
        assertThat(changesUnderSawTooth(periodSeconds, 4)).isPositive()
                .isLessThanOrEqualTo(changesUnderSawTooth(periodSeconds, 0));
    }

    @Test
    void branchEntryIsPublishedAndStartsNoWorker() throws Exception {
        schedule.monitor(registry, 8);
        plan("daily: 01:00-02:00, zone: UTC, branch: stock, instances: 40");
        Gauge instances = registry.get("holdfast.instances.wanted").tag("branch", "stock").gauge();
        assertThat(instances.value()).isZero();
        now = now.plusSeconds(3_600);
        assertThat(instances.value()).isEqualTo(40);
        assertThat(schedule.workers()).isZero();
    }
}
