package io.holdfast.admission.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleEntryTest {

    /** Checks every minute from three hours before the window until three hours after it. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            from: 2026-11-11 19:30, to: 2026-11-12 02:00 | Asia/Shanghai | 2026-11-11T11:30 | 390
            from: 2026-11-11T19:30:00, to: 2026-11-11 24:00 | UTC | 2026-11-11T19:30 | 270
            from: 2026-03-29 02:45, to: 2026-03-29 03:15 | Europe/Berlin | 2026-03-29T01:00 | 15
            daily: 19:30-23:00 | Asia/Shanghai | 2026-11-11T11:30 | 210
            daily: 22:00-02:00 | UTC | 2026-12-31T22:00 | 240
            daily: 9:00 - 24:00 | UTC | 2026-12-31T09:00 | 900
            daily: 22:00-06:00 | Europe/Berlin | 2026-03-28T21:00 | 420
            daily: 22:00-06:00 | Europe/Berlin | 2026-10-24T20:00 | 540
            daily: 02:15-02:45 | Europe/Berlin | 2026-03-29T01:00 | 45
            daily: 02:15-02:45 | Europe/Berlin | 2026-10-25T00:15 | 90
            daily: 00:00-02:00 | America/Sao_Paulo | 2018-11-04T03:00 | 60
            daily: 00:00-02:00 | America/St_Johns | 2010-11-07T02:30 | 180
            daily: 01:00-03:00 | Australia/Lord_Howe | 2026-10-03T14:30 | 90
            """)
    void windowIsContinuousAcrossMidnightAndClockChanges(String window, String zone, String startUtc, int minutes) {
        ScheduleEntry entry = parse(window + ", zone: " + zone + ", workers: 324");
        Instant start = Instant.parse(startUtc + ":00Z");

        for (int minute = -180; minute < minutes + 180; minute++) {
            Instant now = start.plusSeconds(60L * minute);
            assertThat(List.of(entry.isActive(now), entry.isActive(now.plusMillis(59_999)))).as("%s", now)
                    .containsOnly(minute >= 0 && minute < minutes);
        }
    }

    @Test
    void wholeDayHasNoGap() {
        ScheduleEntry entry = parse("daily: 00:00-24:00, zone: Europe/Berlin, branch: stock, instances: 40");

        assertThat(entry.branch()).isEqualTo("stock");
        assertThat(entry.count()).isEqualTo(40);
        assertThat(Stream.iterate(Instant.parse("2026-01-01T00:00:00Z"), now -> now.plusSeconds(3_600)).limit(365 * 24))
                .allMatch(entry::isActive);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            daily: 19:30-23:00, workers: 1 | zone is missing
            daily: 19:30-23:00, zone: CST, workers: 1 | .zone:
            daily: 19:30-19:30, zone: UTC, workers: 1 | .daily:
            daily: 19:30-24:30, zone: UTC, workers: 1 | .daily:
            daily: 19:30-23:00, zone: UTC, workers: -1 | .workers:
            daily: 19:30-23:00, zone: UTC, workers: 1, branch: a | either workers
            daily: 19:30-23:00, zone: UTC, branch: a | instances is missing
            daily: 19:30-23:00, to: 2026-01-01 10:00, zone: UTC, workers: 1 | either daily
            from: 2026-02-30 10:00, to: 2026-03-05 10:00, zone: UTC, workers: 1 | .from:
            from: 2026-02-01T10:00Z, to: 2026-03-05 10:00, zone: UTC, workers: 1 | without an offset
            from: 2026-03-05 10:00, to: 2026-03-05 10:00, zone: UTC, workers: 1 | after from
            """)
    void invalidEntryIsRefused(String fields, String problem) {
        assertThatThrownBy(() -> parse(fields)).hasMessageContainingAll("line 2: schedule[0]", problem);
    }

    private static ScheduleEntry parse(String fields) {
        return SettingsParser.parse("test", "schedule:\n- {" + fields + "}\nversion: 1").settings().schedule()
                .getFirst();
    }
}
