package io.holdfast.examples.demo;

import io.holdfast.components.ChildProcess;
import io.holdfast.examples.load.LoadGenerator;
import io.holdfast.examples.load.LoadStatistics;
import io.holdfast.examples.process.ShopConfig;
import io.holdfast.examples.rest.RestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Kills processes at the planned moments. Before it kills the coordinator, it waits until that reports enough unfinished transactions.
 * {@link #run} is for one thread.
 */
final class Killer {
    /** With fewer unfinished transactions a kill proves little. */
    static final int WANTED_UNFINISHED = 20;
    private static final int PLACED_AT_ONCE = 40;
    /** A burst may finish before enough of its orders reach the coordinator; then another one follows. */
    private static final int BURSTS = 4;
    private static final long BURST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(4);
    /** If a machine never has so many unfinished transactions, the run continues and fails at the end. */
    private static final long UNFINISHED_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long RECOVERY_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** The recovery can only be observed while orders are placed, so after the load has ended some of the held-back orders are used. */
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int PLACED_TO_LOOK = 5;
    private static final long ANSWER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final RunningShop shop;
    private final RestClient coordinator;
    private final Recovery recovery;
    private final LoadGenerator load;
    private final LoadStatistics statistics;
    private final FaultTotals faults;
    private final BooleanSupplier loadIsOver;
    private final int wantedUnfinished;
    private final List<Integer> unfinishedAtKills = new CopyOnWriteArrayList<>();
    private final AtomicInteger gatewayKills = new AtomicInteger();
    private final AtomicInteger workerKills = new AtomicInteger();

    /** @param coordinator reports the number of unfinished transactions, the leader and the available nodes */
    Killer(RunningShop shop, RestClient coordinator, Recovery recovery, LoadGenerator load, LoadStatistics statistics,
            FaultTotals faults, BooleanSupplier loadIsOver, int wantedUnfinished) {
        this.shop = shop;
        this.coordinator = coordinator;
        this.recovery = recovery;
        this.load = load;
        this.statistics = statistics;
        this.faults = faults;
        this.loadIsOver = loadIsOver;
        this.wantedUnfinished = wantedUnfinished;
    }

    /**
     * Kills until the plan is done. Some of the orders are held back for it.
     *
     * @throws IOException if a process does not come back
     */
    void run(List<KillPlan.Kill> plan) throws IOException, InterruptedException {
        load.holdBack(PLACED_AT_ONCE
                * (int) plan.stream().filter(kill -> kill.victim() == KillPlan.Victim.COORDINATOR).count());
        try {
            execute(plan);
        } finally {
            load.holdBackNone();
        }
    }

    private void execute(List<KillPlan.Kill> plan) throws IOException, InterruptedException {
        long startedAtNanos = System.nanoTime();
        for (KillPlan.Kill kill : plan) {
            long atNanos = startedAtNanos + TimeUnit.MILLISECONDS.toNanos(kill.atMillis());
            if (!poll(() -> System.nanoTime() - atNanos >= 0, Long.MAX_VALUE)) {
                return; // no order is in progress: a kill would prove nothing
            }
            switch (kill.victim()) {
                case GATEWAY -> killGateway();
                case COORDINATOR -> killCoordinator();
                case WORKER -> {
                    ChildProcess worker = shop.workers().get(workerKills.getAndIncrement() % shop.workers().size());
                    worker.requireAlive();
                    worker.restart();
                }
            }
        }
    }

    private void killCoordinator() throws IOException, InterruptedException {
        awaitAllNodes();
        int found = awaitUnfinished();
        ChildProcess node = shop.nodes().get(chooseNode()).process();
        long killedAtNanos = System.nanoTime();
        node.kill();
        recovery.killed(killedAtNanos, System.nanoTime());
        node.restart();
        unfinishedAtKills.add(found);
        // A machine may be so busy that no new order succeeds in time, so the decision cannot be observed. If there really was no decision,
        // orders stay unfinished, and the run fails because of them.
        awaitRecovery(() -> !recovery.isDown());
        shop.requireAlive();
    }

    /** In a cluster this is the leader, but every third time the next node in turn, whatever its role. */
    private int chooseNode() throws InterruptedException {
        int kill = unfinishedAtKills.size();
        int size = shop.nodes().size();
        int leader = size == 1 || kill % 3 == 2 ? -1 : coordinator.leader(shop.config().coordinator());
        return leader < 0 ? kill % size : leader;
    }

    /**
     * Waits until the last killed node is back. Without it the group would have no majority after the next kill, and the run would only
     * show that it waits.
     */
    private void awaitAllNodes() throws IOException, InterruptedException {
        long startedAtNanos = System.nanoTime();
        while (!coordinator.areReady(shop.config().coordinator()) && !loadIsOver.getAsBoolean()
                && System.nanoTime() - startedAtNanos < ANSWER_WAIT_NANOS) {
            shop.requireAlive();
            Thread.sleep(Duration.ofNanos(POLL_NANOS));
        }
    }

    private void awaitRecovery(BooleanSupplier seen) throws InterruptedException {
        for (long waited = 0; waited < RECOVERY_WAIT_NANOS
                && !poll(seen, LOOK_NANOS); waited += LOOK_NANOS) {
            load.placeAtOnce(PLACED_TO_LOOK);
        }
    }

    /**
     * The last number of unfinished transactions that the coordinator reported before the kill: enough, or fewer at the time limit. Normal
     * orders count too; if the gateway is at capacity for a burst there are no others.
     */
    private int awaitUnfinished() throws IOException, InterruptedException {
        long startedAtNanos = System.nanoTime();
        long answeredAtNanos = startedAtNanos;
        long burstAtNanos = startedAtNanos;
        int bursts = 0;
        int last = 0;
        while (true) {
            OptionalInt count = coordinator.unfinishedCount();
            long now = System.nanoTime();
            if (count.isPresent()) {
                answeredAtNanos = now;
                last = count.getAsInt();
            } else {
                requireAnswer(now - answeredAtNanos);
            }
            boolean isEnough = last >= wantedUnfinished || now - startedAtNanos >= UNFINISHED_WAIT_NANOS;
            if (count.isPresent() && isEnough || loadIsOver.getAsBoolean()) {
                return last;
            }
            // A burst would be lost while the coordinator is still down.
            if (count.isPresent() && bursts < BURSTS && now - burstAtNanos >= 0) {
                load.placeAtOnce(PLACED_AT_ONCE);
                bursts++;
                burstAtNanos = now + BURST_WAIT_NANOS;
            }
            Thread.sleep(Duration.ofNanos(POLL_NANOS));
        }
    }

    /** Fails only after a long silence: a busy machine may need time for the work that the last kill has left. */
    private void requireAnswer(long silentNanos) throws IOException {
        shop.requireAlive();
        if (silentNanos >= ANSWER_WAIT_NANOS) {
            throw new IOException("the coordinator has not responded for "
                    + TimeUnit.NANOSECONDS.toSeconds(ANSWER_WAIT_NANOS) + " s");
        }
    }

    private void killGateway() throws IOException, InterruptedException {
        // Checks that the gateway has not ended by itself, which would otherwise stay unnoticed.
        shop.gateway().requireAlive();
        // Its counts are lost with it.
        faults.add(shop.config().gateway());
        gatewayKills.incrementAndGet();
        int confirmed = statistics.confirmedCount();
        shop.gateway().restart();
        shop.gateway().awaitOutput(ShopConfig.READY);
        awaitRecovery(() -> statistics.confirmedCount() > confirmed);
        shop.gateway().requireAlive();
    }

    /** The number of unfinished transactions at each kill of the coordinator so far; for all threads. */
    List<Integer> unfinishedAtKills() {
        return List.copyOf(unfinishedAtKills);
    }

    /** How often the gateway was killed so far; for all threads. */
    int gatewayKillCount() {
        return gatewayKills.get();
    }

    /** How often a worker was killed so far; for all threads. */
    int workerKillCount() {
        return workerKills.get();
    }

    /** The number of all kills so far; for all threads. */
    int killCount() {
        return unfinishedAtKills.size() + gatewayKills.get() + workerKills.get();
    }

    /** Waits for a condition. Returns whether it became true before the time limit or the end of the load. */
    private boolean poll(BooleanSupplier condition, long atMostNanos) throws InterruptedException {
        long startedAtNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startedAtNanos >= atMostNanos || loadIsOver.getAsBoolean()) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
        return true;
    }
}
