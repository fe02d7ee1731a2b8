package io.holdfast.delivery.branch;

import static io.holdfast.testkit.Conditions.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WaitingCallsTest {

    private final AtomicInteger passes = new AtomicInteger();
    private final WaitingCalls waiting = new WaitingCalls(passes::incrementAndGet);
    private final Semaphore slots = new Semaphore(0);
    private final List<String> started = new CopyOnWriteArrayList<>();

    @Test
    void tenantsTakeTurnsAtASharedService() {
        for (int i = 0; i < 100; i++) {
            waiting.add(new Call("noisy", slots, started));
        }
        start(50);
        waiting.add(new Call("quiet", slots, started));
        // A sweep may be in the middle of a pass, which does not know the new call.
        int before = passes.get();
        eventually(() -> passes.get() >= before + 2);
        start(51);

        assertThat(started.indexOf("quiet")).isBetween(50, 51);
    }

    private void start(int calls) {
        int before = started.size();
        slots.release(calls);
        waiting.resume();
        eventually(() -> started.size() == before + calls);
    }

    private record Call(String tenant, Semaphore slots, List<String> started) implements WaitingCalls.Waiting {
        @Override
        public boolean isPhaseOne() {
            return false;
        }

        @Override
        public Object needs() {
            return slots;
        }

        @Override
        public boolean isDue(long nowNanos) {
            return false;
        }

        @Override
        public boolean resume() {
            return slots.tryAcquire() && started.add(tenant);
        }
    }
}
