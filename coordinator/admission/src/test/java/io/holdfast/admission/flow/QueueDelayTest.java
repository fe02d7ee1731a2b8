package io.holdfast.admission.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.engine.dispatch.CallQueue;
import org.junit.jupiter.api.Test;

/** Simulates a queue in steps of 50 ms. */
class QueueDelayTest {
    private long now = -7_000_000_000L;
    private final QueueDelay delay = new QueueDelay(100_000_000, 4, Integer.MAX_VALUE, now);
    private int waiting;
    private int refused;
    private int completed;
    private boolean isBackground;

    @Test
    void twiceTheCapacityKeepsThroughputWithAShortQueue() {
        run(300, 200, 100);
        assertThat(completed).isEqualTo(300 * 20 * 100);
        assertThat(waiting).isLessThan(800);
        run(2, 50, 100);
        assertThat(delay.admittedShare(now)).isEqualTo(1);
    }

    @Test
    void aSlowParticipantIsProtectedBeforeHundredsWait() {
        run(5, 4, 2);

        assertThat(refused).isPositive();
    }

    @Test
    void slightOverloadIsBoundedToo() {
        run(300, 102, 100);
        assertThat(waiting).isLessThan(800);
    }

    @Test
    void fixedNumberOfCallersIsAdmitted() {
        waiting = 5_000;
        run(60, 100, 100);
        assertThat(refused).isZero();
    }

    @Test
    void outageAndItsBacklogAreAdmitted() {
        run(5, 80, 100);
        run(30, 80, 0);
        run(200, 80, 100);
        assertThat(refused).isZero();
    }

    @Test
    void repeatedPausesAreAdmitted() {
        for (int i = 0; i < 10; i++) {
            run(5, 50, 100);
            now += 3_000_000_000L;
            waiting += 3_000;
        }
        assertThat(refused).isZero();
    }

    @Test
    void backgroundWorkMayQueue() {
        isBackground = true;
        run(60, 500, 100);
        assertThat(refused).isZero();
    }

    private void run(int seconds, int offeredPerStep, int capacityPerStep) {
        for (int step = 0; step < seconds * 20; step++) {
            int admitted = (int) (offeredPerStep * delay.admittedShare(now));
            int done = Math.min(capacityPerStep, waiting + admitted);
            refused += offeredPerStep - admitted;
            completed += done;
            waiting += admitted - done;
            now += 50_000_000;
            delay.add(new CallQueue(waiting, isBackground ? waiting * 9 / 10 : 0, done), now);
        }
    }
}
