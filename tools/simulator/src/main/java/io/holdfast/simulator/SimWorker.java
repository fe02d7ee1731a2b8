package io.holdfast.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** One worker process. It has a stream with each node, and no state that outlives it. */
final class SimWorker {

    final int number;
    private final World world;
    private final NodeClock clock;
    private final RandomGenerator random;
    private final Runnable whenEnded;
    private final List<SimLink> links = new ArrayList<>();
    private final List<Runnable> deferred = new ArrayList<>();
    private boolean alive = true;
    private boolean paused;
    private boolean draining;

    /** @param whenEnded called when it has left by itself */
    SimWorker(World world, int number, NodeClock clock, RandomGenerator random, Machines machines, Runnable whenEnded) {
        this.world = world;
        this.number = number;
        this.clock = clock;
        this.random = random;
        this.whenEnded = whenEnded;
        for (int i = 0; i < machines.count(); i++) {
            links.add(new SimLink(world, this, machines.get(i)));
        }
    }

    void start() {
        links.forEach(SimLink::connect);
    }

    Connection newConnection(SimLink link) {
        return new Connection(world, random, link);
    }

    /** All existing streams, usable or not. */
    List<Connection> connections() {
        List<Connection> all = new ArrayList<>();
        for (SimLink link : links) {
            Connection one = link.connection();
            if (one != null && !one.isGone()) {
                all.add(one);
            }
        }
        return all;
    }

    long nanos() {
        return clock.nanos();
    }

    boolean isAlive() {
        return alive;
    }

    boolean isPaused() {
        return paused;
    }

    boolean isDraining() {
        return draining;
    }

    /** Something arrives: it is handled at once, when the process resumes, or never. */
    void hear(Runnable what) {
        if (paused) {
            deferred.add(what);
        } else if (alive) {
            what.run();
        }
    }

    void later(int millis, Runnable what) {
        world.schedule.after(millis, () -> hear(what));
    }

    void pause() {
        paused = true;
    }

    void goOn() {
        paused = false;
        List<Runnable> arrived = List.copyOf(deferred);
        deferred.clear();
        arrived.forEach(this::hear);
    }

    /** Tells it to stop: it accepts no more calls, and ends when its present ones are done. */
    void drain() {
        draining = true;
        links.forEach(SimLink::drain);
        endIfDrained();
    }

    void endIfDrained() {
        if (alive && links.stream().allMatch(SimLink::isDrained)) {
            whenEnded.run();
        }
    }

    /**
     * The process dies. Calls that it has begun continue without it.
     *
     * @param withAWord whether its machine closes the connections, after everything that was sent before
     */
    void die(boolean withAWord) {
        alive = false;
        paused = false;
        deferred.clear();
        if (withAWord) {
            connections().forEach(connection -> connection.toNode(SimSession::end));
        }
    }
}
