package io.holdfast.simulator;

import io.holdfast.core.Core;
import io.holdfast.engine.EngineOptions;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** What all parts of a run share: time, randomness, the network, and the durable truth. */
final class World {

    /** The rules of the release from which a cluster is upgraded. They do not enforce kinds. */
    private static final int EARLIER_RULES = 3;

    final Streams streams;
    /** Chooses the next step, as the scheduler of a machine would. */
    final RandomGenerator order;
    final Schedule schedule = new Schedule();
    final Truth truth = new Truth();
    final Trace trace;
    final Faults faults;
    final int nodes;
    final Crew crew;
    final WorkerCounts counts = new WorkerCounts();
    final EngineOptions engineOptions;
    final Network network;
    final SimParticipants participants;
    final SimResources resources;
    /** Whether the run has other kinds besides plain TCCs and Sagas. */
    final boolean hasAllKinds;
    /** Whether it also has transactions with resources and row locks. */
    final boolean hasResources;
    private final int upgradeAtMillis;
    private @Nullable Throwable broken;

    World(long seed, SimOptions options) {
        this.streams = new Streams(seed);
        this.order = streams.of("order");
        this.trace = Trace.of(schedule, options.traced());
        this.faults = new Faults(streams, options.faultless());
        RandomGenerator shape = streams.of("shape");
        this.nodes = options.drawNodes(shape);
        this.engineOptions = options.drawEngine(shape);
        this.crew = Crew.draw(streams.of("crew"), options.workers());
        this.network = new Network(schedule, faults, trace, streams.of("network"), nodes, crew.workers());
        this.participants = new SimParticipants(schedule, faults, network, trace, truth, streams.of("participants"));
        this.resources = new SimResources(truth, participants);
        RandomGenerator kinds = streams.of("messages");
        this.hasAllKinds = kinds.nextBoolean();
        this.hasResources = hasAllKinds && streams.of("resources").nextBoolean();
        this.upgradeAtMillis = hasAllKinds && nodes > 1 && kinds.nextInt(4) != 0
                ? kinds.nextInt(Math.max(1, options.spreadMillis() * 5 / 4))
                : 0;
    }

    /** The newest rules that may be activated now. Some clusters complete a rolling upgrade during the run. */
    int supportedRules() {
        return schedule.nowMillis() < upgradeAtMillis ? EARLIER_RULES : Core.VERSION;
    }

    /** Reports an error where the caller would swallow an exception: it ends the run at the next turn. */
    void broken(Throwable what) {
        if (broken == null) {
            broken = what;
        }
    }

    /**
     * Ends the run if an error was reported.
     *
     * @throws Violation if there was one
     */
    void requireWhole() {
        Throwable what = broken;
        if (what != null) {
            throw new Violation(String.valueOf(what.getMessage()), what);
        }
    }

    /** Adds a line to the trace. */
    void say(String line) {
        if (trace.isOn()) {
            trace.say(line);
        }
    }
}
