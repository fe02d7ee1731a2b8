package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DiskWatchTest {

    private static final int PATIENT = 3;

    private final DiskWatch disk = new DiskWatch(PATIENT);

    private boolean standsStillAfter(int looks, long last, long synced) {
        for (int i = 0; i < looks; i++) {
            disk.look(last, synced);
        }
        return disk.standsStill();
    }

    @Test
    void aDiskThatSyncsNothingOfWhatWaitsStandsStillAfterAWhile() {
        assertThat(standsStillAfter(1 + PATIENT, 8, 7)).as("still its right").isFalse();
        assertThat(standsStillAfter(1, 9, 7)).isTrue();
        assertThat(standsStillAfter(1, 9, 8)).as("one entry was synced").isFalse();
    }

    @Test
    void aDiskThatIsOnlySlowDoesNot() {
        for (int synced = 0; synced < 10 * PATIENT; synced++) {
            assertThat(standsStillAfter(PATIENT, 1_000, synced)).isFalse();
        }
    }

    @Test
    void aDiskFromWhichNothingIsWantedDoesNot() {
        assertThat(standsStillAfter(10 * PATIENT, 7, 7)).isFalse();
    }

    @Test
    void aFileBesideTheLogThatIsNeverWrittenCountsAsWell() {
        disk.writes();
        assertThat(standsStillAfter(2 + PATIENT, 7, 7)).isTrue();
        disk.wrote();
        assertThat(standsStillAfter(1, 7, 7)).isFalse();
        for (int i = 0; i < 10 * PATIENT; i++) {
            disk.writes();
            assertThat(standsStillAfter(1, 7, 7)).as("another file each time").isFalse();
            disk.wrote();
        }
    }

    @Test
    void whoeverDoesNotLeadBeginsAnew() {
        assertThat(standsStillAfter(2 + PATIENT, 8, 7)).isTrue();
        disk.rest();
        assertThat(disk.standsStill()).isFalse();
        assertThat(standsStillAfter(PATIENT, 8, 7)).isFalse();
    }
}
