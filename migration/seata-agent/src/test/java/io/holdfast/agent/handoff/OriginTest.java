package io.holdfast.agent.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class OriginTest {

    private final Origin origin = new Origin("10.0.0.5:8091:1", Submitter.TRANSACTION);

    @Test
    void taskWaitsForTheCommitAndIsThenIndependent() throws Exception {
        origin.beginCommit();
        FutureTask<Boolean> veto = new FutureTask<>(() -> origin.veto("a write"));
        Thread task = new Thread(veto);
        task.start();
        while (task.isAlive() && task.getState() != Thread.State.WAITING) {
            task.join(1);
        }
        assertThat(veto.isDone()).isFalse();

        origin.endCommit(true);

        assertThat(veto.get()).isFalse();
    }

    @Test
    void tasksStayRestrictedDuringAndAfterAFailedCommit() {
        origin.beginCommit();
        assertThat(origin.restrictsTasks()).isTrue();

        origin.endCommit(false);

        assertThat(origin.restrictsTasks()).isTrue();
    }
}
