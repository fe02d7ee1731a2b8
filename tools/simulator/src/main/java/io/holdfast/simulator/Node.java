package io.holdfast.simulator;

import io.holdfast.core.Finished;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Agent;
import io.holdfast.engine.Engine;
import io.holdfast.engine.StorageException;
import io.holdfast.log.FileLog;
import io.holdfast.log.FileLogOptions;
import io.holdfast.simulator.disk.FakeDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One process of a node: an engine, on its own disk or in a group. */
final class Node implements Truth.NodeState {

    /**
     * Agents that write to the disk. In a group, the log agent does so only when it releases entries that a snapshot
     * contains.
     */
    private static final Set<String> ON_DISK = Set.of("log", "store");

    static final FileLogOptions LOG = new FileLogOptions(64 << 10, 1_000, 32 << 10);

    final int number;
    final FakeDisk disk;
    final Engine engine;
    final SimPool pool;
    private final SimStore store;
    private final NodeClock clock;
    private final Group.@Nullable Copy copy;
    private final List<Agent> agents;
    /** Agents whose threads are not blocked by the disk. */
    private List<Agent> running;
    private final List<Runnable> deferred = new ArrayList<>();
    private boolean alive = true;
    private boolean paused;
    private boolean storageFailed;
    /** Whether something has arrived since it went to sleep. */
    private boolean touched = true;
    private long wakeAtNanos;

    /** The parts of a process. */
    record Parts(World world, int number, FakeDisk disk, SimStore.Durable stored, NodeClock clock,
            RandomGenerator random) {}

    /** A single node. */
    Node(Parts parts, RecordingLog.Durable durable) {
        this.number = parts.number;
        this.disk = parts.disk;
        this.clock = parts.clock;
        this.copy = null;
        this.store = new SimStore(disk, parts.stored);
        this.pool = new SimPool(parts.world, this);
        RecordingLog log = new RecordingLog(new FileLog(disk, LOG, parts.random, Runnable::run), durable);
        this.engine = new Engine(log, store, pool, clock, parts.random, parts.world.engineOptions,
                failure -> storageFailed = true);
        this.agents = engine.agents();
        this.running = agents;
    }

    /** A node of a group. */
    Node(Parts parts, Group.Copy copy) {
        this.number = parts.number;
        this.disk = parts.disk;
        this.clock = parts.clock;
        this.copy = copy;
        this.store = new SimStore(disk, parts.stored);
        this.pool = new SimPool(parts.world, this);
        this.engine = new Engine(copy, store, pool, clock, parts.random, parts.world.engineOptions,
                failure -> storageFailed = true);
        this.agents = engine.agents();
        this.running = agents;
    }

    void recover() throws StorageException {
        engine.recover();
    }

    /** From the core or the archive. */
    @Override
    public @Nullable Transaction find(String gid) {
        Transaction known = engine.core().find(gid);
        Finished finished = known == null ? store.find(gid) : null;
        return finished == null ? known : finished.transaction();
    }

    int poll(RandomGenerator random) {
        // Polls one agent at a time, in any order: this covers everything that a server's threads could do between two
        // polls.
        return running.get(random.nextInt(running.size())).poll();
    }

    int pollAll() {
        int done = 0;
        for (Agent agent : running) {
            done += agent.poll();
        }
        return done;
    }

    /** Whether it sleeps: it has no work, nothing has arrived since, and its time has not come. */
    boolean isAsleep(long scheduleNanos) {
        return !touched && scheduleNanos < wakeAtNanos && (copy == null || !copy.isTouched());
    }

    /** It has no work: it sleeps until something arrives, or as long as its agents say. */
    void sleep(long scheduleNanos) {
        touched = false;
        if (copy != null) {
            copy.untouch();
        }
        long idle = idleNanos();
        wakeAtNanos = idle == Long.MAX_VALUE ? idle : scheduleNanos + idle;
    }

    long wakeAtNanos() {
        return wakeAtNanos;
    }

    private long idleNanos() {
        long idle = Long.MAX_VALUE;
        for (Agent agent : running) {
            idle = Math.min(idle, agent.idleNanos());
        }
        return clock.scheduleNanos(idle);
    }

    long nanos() {
        return clock.nanos();
    }

    long latestWallMillis() {
        return clock.latestWallMillis();
    }

    boolean storageFailed() {
        return storageFailed;
    }

    boolean isAlive() {
        return alive;
    }

    boolean isPaused() {
        return paused;
    }

    /** Something arrives: it is handled at once, when the process resumes, or never. */
    void receive(Runnable what) {
        if (paused) {
            deferred.add(what);
        } else if (alive) {
            touched = true;
            what.run();
        }
    }

    /** As {@link #receive}, for messages to the process and not to its engine, which sleeps on. */
    void hear(Runnable what) {
        if (paused) {
            deferred.add(what);
        } else if (alive) {
            what.run();
        }
    }

    void pause() {
        paused = true;
        if (copy != null) {
            copy.pause(true);
        }
    }

    void goOn() {
        paused = false;
        touched = true;
        if (copy != null) {
            copy.pause(false);
        }
        List<Runnable> arrived = List.copyOf(deferred);
        deferred.clear();
        arrived.forEach(this::receive);
    }

    /**
     * Stalls its disk.
     *
     * @param holdsLog whether a node of a group was about to write a file beside the log
     */
    void stall(boolean holdsLog) {
        running = agents.stream().filter(agent -> !ON_DISK.contains(agent.name())
                || copy != null && !holdsLog && agent.name().equals("log")).toList();
        if (copy != null) {
            copy.stall(true);
        }
    }

    boolean isStalled() {
        return running.size() < agents.size();
    }

    /** Its disk works again. */
    void endStall() {
        running = agents;
        touched = true;
        if (copy != null) {
            copy.stall(false);
        }
    }

    void die() {
        alive = false;
        paused = false;
        deferred.clear();
        if (copy != null) {
            copy.die();
        }
    }
}
