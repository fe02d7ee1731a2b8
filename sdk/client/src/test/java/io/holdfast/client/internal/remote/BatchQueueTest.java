package io.holdfast.client.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Operation;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.Batches;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Participant;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The first letter of a gid is its group. The test runs the jobs itself. */
@Timeout(30)
class BatchQueueTest {

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final BlockingQueue<Runnable> jobs = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> handedBack = new LinkedBlockingQueue<>();
    private final List<String> runs = new CopyOnWriteArrayList<>();
    private final Set<String> expired = ConcurrentHashMap.newKeySet();
    private final Semaphore extraThreads = new Semaphore(0);
    private final BatchQueue queue = new BatchQueue(new Stock(), new Stock(), extraThreads, jobs::add, timer,
            () -> {
            });

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void waitingConfirmsOfOneGroupFormBoundedBatches() throws Exception {
        receive("a1");
        receive("a2", "b1", "a3", "b2", "a4", "a5");
        jobs.take().run();

        assertThat(runs).containsExactly("a1", "[a2, a3, a4]", "[b1, b2]", "a5");
    }

    @Test
    void afterAFailedBatchEachConfirmNeedsItsLeaseAgain() throws Exception {
        receive("x1", "x2", "x3");
        jobs.take().run();

        assertThat(runs).containsExactly("[x1, x2, x3]", "x1", "x3");
        assertThat(handedBack).containsExactly("x2");
    }

    @Test
    void aStuckBatchDoesNotHoldUpOtherConfirms() throws Exception {
        receive("a1");
        jobs.clear();
        receive("a2", "a3");
        expired.add("a2");
        assertThat(handedBack.take()).isEqualTo("a2");

        extraThreads.release();
        jobs.take().run();
        assertThat(runs).containsExactly("a3");
        assertThat(extraThreads.availablePermits()).isOne();
    }

    private void receive(String... gids) {
        for (String gid : gids) {
            BranchRequest request = new BranchRequest(gid, "1", Operation.CONFIRM, "", new byte[0],
                    Duration.ofSeconds(1));
            queue.add(new BatchQueue.Call() {
                @Override
                public BranchRequest request() {
                    return request;
                }

                @Override
                public boolean mayBegin() {
                    return !expired.contains(gid);
                }

                @Override
                public void end(@Nullable Answer answer) {
                    if (answer == null) {
                        handedBack.add(gid);
                    }
                }
            });
        }
        queue.dispatch();
    }

    private final class Stock implements Participant, Batches {
        @Override
        public String branch() {
            return "stock";
        }

        @Override
        public Answer call(BranchRequest request) {
            runs.add(request.gid());
            return new Answer.Done(false, null);
        }

        @Override
        public int size() {
            return 3;
        }

        @Override
        public Object groupOf(BranchRequest confirm) {
            return confirm.gid().charAt(0);
        }

        @Override
        public boolean isPaused() {
            return false;
        }

        @Override
        public Set<BranchRequest> run(List<BranchRequest> confirms) {
            runs.add(confirms.stream().map(BranchRequest::gid).toList().toString());
            if (confirms.get(0).gid().equals("x1")) {
                expired.add("x2");
                return Set.of();
            }
            return Set.copyOf(confirms);
        }
    }
}
