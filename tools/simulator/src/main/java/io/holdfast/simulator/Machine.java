package io.holdfast.simulator;

import io.holdfast.simulator.disk.FakeDisk;
import org.jspecify.annotations.Nullable;

/** The parts of a node that outlive its processes. */
final class Machine {

    final int number;
    final NodeClock clock;
    SimStore.Durable stored = new SimStore.Durable();
    FakeDisk disk;
    /** The process; null while there is none. */
    @Nullable
    Node node;

    Machine(int number, NodeClock clock, FakeDisk disk) {
        this.number = number;
        this.clock = clock;
        this.disk = disk;
    }

    /** The process, unless it is suspended. */
    @Nullable
    Node running() {
        Node now = node;
        return now == null || now.isPaused() ? null : now;
    }

    /** The process, if it has work. */
    @Nullable
    Node awake(long scheduleNanos) {
        Node now = running();
        return now == null || now.isAsleep(scheduleNanos) ? null : now;
    }
}
