package io.holdfast.agent.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StepReportTest {

    private static Set<String> digests(int count) {
        return IntStream.range(0, count).mapToObj(StepReport::digest).collect(Collectors.toSet());
    }

    private static String header(int keys) {
        return new StepReport(false, "", Set.of(), digests(keys)).format();
    }

    @Test
    void omittedKeyIsNoticedUpToTheLimit() {
        Set<String> all = StepReport.parse(header(64)).keys;

        assertThat(all).isEqualTo(digests(64));
        assertThat(StepReport.covers(digests(63), all)).isFalse();
    }

    @Test
    void longerListKeepsTheHeaderShortAndRefusesNoRetry() {
        String header = header(10_000);
        Set<String> unknown = StepReport.parse(header).keys;

        assertThat(header).hasSizeLessThan(100);
        assertThat(StepReport.covers(unknown, digests(64))).isTrue();
        assertThat(StepReport.covers(digests(1), unknown)).isTrue();
    }
}
