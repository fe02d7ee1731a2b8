package io.holdfast.bench;

import io.holdfast.bench.child.ChildMain;
import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Callers;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.CpuTime;
import io.holdfast.bench.measure.Measured;
import io.holdfast.bench.measure.Rounds;
import io.holdfast.bench.process.ChildJvm;
import io.holdfast.bench.wire.Gids;
import io.holdfast.bench.wire.Participants;
import io.holdfast.bench.wire.PerCaller;
import io.holdfast.bench.wire.SagaSubmitter;
import io.holdfast.components.HoldfastServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Two-step Sagas over dtm's HTTP interface with both participants called, as users have them. Baseline: a process that makes the same calls and
 * keeps nothing. Another server with this interface can alternate with them.
 */
final class SagaBench implements Benchmark {

    static final List<Integer> CALLERS = List.of(1, 64);

    private static final Duration START_LIMIT = Duration.ofSeconds(60);

    private final List<Integer> callerCounts;

    SagaBench(List<Integer> callerCounts) {
        this.callerCounts = List.copyOf(callerCounts);
    }

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        List<BenchResult> results = new ArrayList<>();
        try (Participants participants = new Participants();
                ChildJvm relay = run.child(ChildMain.Task.RELAY);
                HoldfastServer server = run.server("server")) {
            InetSocketAddress baseline = new InetSocketAddress(InetAddress.getLoopbackAddress(),
                    relay.await(START_LIMIT, Integer.class));
            for (int callers : callerCounts) {
                run.progress().say(callers + (callers == 1 ? " caller" : " callers"));
                results.add(measure(run, participants, relay, baseline, server, callers));
            }
        }
        return results;
    }

    private BenchResult measure(Run run, Participants participants, ChildJvm relay, InetSocketAddress baseline,
            HoldfastServer server, int callers) throws Exception {
        Conditions conditions = run.conditions();
        InetSocketAddress peer = run.peer();
        try (PerCaller<SagaSubmitter> bare = new PerCaller<>(callers, () -> participants.submitter(baseline));
                PerCaller<SagaSubmitter> sagas = new PerCaller<>(callers,
                        () -> participants.submitter(server.address()));
                PerCaller<SagaSubmitter> others = new PerCaller<>(peer == null ? 0 : callers,
                        () -> participants.submitter(Objects.requireNonNull(peer)))) {
            Rounds rounds = Rounds.take(run.plan(callers),
                    plan -> measureRound(plan, CpuTime.with(relay.process()), bare),
                    plan -> measureRound(plan, CpuTime.with(server.process()), sagas),
                    peer == null ? null : plan -> measureRound(plan, CpuTime.ofThisProcess(), others), run.progress());
            server.process().requireAlive();
            BenchResult result = BenchResult.ofRounds("saga-" + callers,
                    "the same two calls per request through a stateless relay, callers: " + callers,
                    "two-step Sagas until the second call, callers: " + callers, rounds,
                    conditions.ended());
            return peer == null
                    ? result
                    : result.with("peer_per_s", rounds.other().opsPerSecond())
                            .with("peer_p50_us", rounds.other().p50Micros())
                            .with("ratio_to_peer", rounds.ratioToOther());
        }
    }

    private static Measured measureRound(Callers.Plan plan, CpuTime cpu, PerCaller<SagaSubmitter> sagas)
            throws Exception {
        Gids gids = new Gids();
        return Callers.run(plan, cpu, (caller, round) -> sagas.of(caller).submitAndWait(gids.next()));
    }
}
