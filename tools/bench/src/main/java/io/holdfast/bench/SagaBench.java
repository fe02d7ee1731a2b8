package io.holdfast.bench;

import io.holdfast.bench.child.ChildMain;
import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Callers;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.CpuTime;
import io.holdfast.bench.measure.Goal;
import io.holdfast.bench.measure.Measured;
import io.holdfast.bench.measure.Turns;
import io.holdfast.bench.process.ChildJvm;
import io.holdfast.bench.process.ServerJvm;
import io.holdfast.bench.wire.Gids;
import io.holdfast.bench.wire.Participants;
import io.holdfast.bench.wire.PerCaller;
import io.holdfast.bench.wire.SagaSubmitter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Two-step Sagas over dtm's HTTP interface with both participants called, as users have them. Floor: a process that makes the same calls and
 * keeps nothing. Another server with this interface can take turns with them. The last row compares a new server with one that has worked for
 * a while.
 */
final class SagaBench implements Benchmark {

    static final List<Integer> CALLERS = List.of(1, 64);

    private static final int MANY = 64;
    private static final double LEAST_RATIO = 0.75;
    private static final double LEAST_NEW_RATIO = 0.8;
    /** One caller may wait for two syncs, and this long for everything else that the floor does not do. */
    private static final double MOST_MORE_MICROS = 100;
    private static final int NEW_SERVERS = 3;
    private static final int NEW_MILLIS = 5_000;
    private static final int MEASURED_MILLIS = 3_000;
    private static final Duration START_LIMIT = Duration.ofSeconds(60);

    private final List<Integer> callerCounts;
    private final int newServers;

    SagaBench() {
        this(CALLERS, NEW_SERVERS);
    }

    SagaBench(List<Integer> callerCounts, int newServers) {
        this.callerCounts = List.copyOf(callerCounts);
        this.newServers = newServers;
    }

    @Override
    public String name() {
        return "saga";
    }

    @Override
    public String description() {
        return "two-step Sagas that call both participants, compared with a stateless relay";
    }

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        Path data = run.workplace().newDirectory(name());
        List<BenchResult> results = new ArrayList<>();
        try (Participants participants = new Participants();
                ChildJvm relay = run.child(ChildMain.RELAY);
                ServerJvm server = run.server(data).awaitListening()) {
            InetSocketAddress floor = new InetSocketAddress(InetAddress.getLoopbackAddress(),
                    relay.await(START_LIMIT).asInt());
            for (int callers : callerCounts) {
                run.progress().say(callers + (callers == 1 ? " caller" : " callers"));
                results.add(measure(run, participants, relay, floor, server, callers));
            }
            if (newServers > 0) {
                results.add(newServers(run, participants, server));
            }
        } finally {
            run.workplace().discard(data);
        }
        return results;
    }

    private BenchResult measure(Run run, Participants participants, ChildJvm relay, InetSocketAddress floor,
            ServerJvm server, int callers) throws Exception {
        Conditions conditions = Conditions.begin(run.workplace().path());
        CpuTime own = CpuTime.ofThisProcess();
        InetSocketAddress peer = run.peer();
        try (PerCaller<SagaSubmitter> bare = new PerCaller<>(callers, () -> participants.submitter(floor));
                PerCaller<SagaSubmitter> sagas = new PerCaller<>(callers,
                        () -> participants.submitter(server.address()));
                PerCaller<SagaSubmitter> others = new PerCaller<>(peer == null ? 0 : callers,
                        () -> participants.submitter(Objects.requireNonNull(peer)))) {
            Turns turns = Turns.take(new Turns.Plan(callers, run.seconds(), run.warmUpMillis()),
                    plan -> turn(plan, own.and(relay::cpuNanos), bare),
                    plan -> turn(plan, own.and(server::cpuNanos), sagas),
                    peer == null ? null : plan -> turn(plan, own, others), run.progress());
            server.requireAlive();
            Conditions ended = conditions.ended();
            BenchResult result = BenchResult.ofTurns(name() + "-" + callers,
                    "the same two calls per request through a stateless relay, callers: " + callers,
                    "two-step Sagas until the second call, callers: " + callers, turns,
                    goal(callers, turns, ended), ended);
            return peer == null
                    ? result
                    : result.with("peer_per_s", turns.other().opsPerSecond())
                            .with("peer_p50_us", turns.other().p50Micros()).with("ratio_to_peer", turns.ratioToOther());
        }
    }

    private static Measured turn(Callers.Plan plan, CpuTime cpu, PerCaller<SagaSubmitter> sagas) throws Exception {
        Gids gids = new Gids();
        return Callers.run(plan, cpu, (caller, round) -> sagas.of(caller).submitAndWait(gids.next()));
    }

    private static @Nullable Goal goal(int callers, Turns turns, Conditions conditions) {
        return switch (callers) {
            case 1 -> Goal.under("p50",
                    turns.floor().p50Micros() + 2 * conditions.sync().p50Micros() + MOST_MORE_MICROS,
                    "us (baseline + two syncs + 100 us)", turns.product().p50Micros());
            case MANY -> Goal.ratioAtLeast(LEAST_RATIO, turns.ratio());
            default -> null;
        };
    }

    /** The rate of new servers after five seconds of load, beside that of one that has worked for longer. */
    private BenchResult newServers(Run run, Participants participants, ServerJvm old) throws Exception {
        Conditions conditions = Conditions.begin(run.workplace().path());
        List<Measured> before = new ArrayList<>();
        List<Measured> fresh = new ArrayList<>();
        for (int i = 0; i < newServers; i++) {
            Path data = run.workplace().newDirectory("saga-new");
            try (ServerJvm server = run.server(data).awaitListening()) {
                fresh.add(many(participants, server, NEW_MILLIS));
                before.add(many(participants, old, 0));
                run.progress().say(String.format(Locale.ROOT, "new server %d of %d: %,.0f/s, baseline %,.0f/s",
                        i + 1, newServers, fresh.get(i).opsPerSecond(), before.get(i).opsPerSecond()));
            } finally {
                run.workplace().discard(data);
            }
        }
        Turns turns = Turns.of(before, fresh);
        return BenchResult.ofTurns("saga-new", "two-step Sagas with calls on a warmed-up server, callers: " + MANY,
                "the same on a new server after 5 s of load", turns, Goal.ratioAtLeast(LEAST_NEW_RATIO, turns.ratio()),
                conditions.ended());
    }

    private static Measured many(Participants participants, ServerJvm server, int warmUpMillis) throws Exception {
        try (PerCaller<SagaSubmitter> sagas = new PerCaller<>(MANY, () -> participants.submitter(server.address()))) {
            return turn(new Callers.Plan(MANY, warmUpMillis, MEASURED_MILLIS),
                    CpuTime.ofThisProcess().and(server::cpuNanos), sagas);
        }
    }
}
