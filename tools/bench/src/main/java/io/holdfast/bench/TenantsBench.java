package io.holdfast.bench;

import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Callers;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.CpuTime;
import io.holdfast.bench.measure.Figure;
import io.holdfast.bench.measure.Median;
import io.holdfast.bench.wire.Flood;
import io.holdfast.bench.wire.Gids;
import io.holdfast.bench.wire.Participants;
import io.holdfast.bench.wire.PerCaller;
import io.holdfast.bench.wire.SagaSubmitter;
import io.holdfast.components.FreePort;
import io.holdfast.components.HoldfastServer;
import io.holdfast.components.Tokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** The latency of one tenant's Sagas while another tenant floods the server. The baseline is the same server without the flood. */
final class TenantsBench implements Benchmark {

    private static final int CALLERS = 8;
    private static final int PERIOD_MILLIS = 40;
    private static final int ROUNDS = 5;
    /** Lets a flood build up, and its backlog drain. */
    private static final int SETTLE_MILLIS = 1_000;
    private static final String SETTINGS = """
            tenants: [noisy, quiet]
            tokens:
              noisy: {role: admin, tenant: noisy, sha256: "%s"}
              quiet: {role: service, tenant: quiet, sha256: "%s"}
            version: 1
            """;

    private enum Kind {
        BEGINS("submits Sagas on " + Flood.CONNECTIONS + " connections"),
        SEARCHES("searches " + Flood.SEARCHED + " transactions on " + Flood.CONNECTIONS + " connections"),
        HANGING("calls " + Flood.HANGING_HOSTS + " participants that hang");

        final String description;

        Kind(String description) {
            this.description = description;
        }
    }

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        List<BenchResult> results = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            results.add(measure(run, kind));
        }
        return results;
    }

    private BenchResult measure(Run run, Kind kind) throws Exception {
        Conditions conditions = run.conditions();
        String name = "tenants-" + kind.name().toLowerCase(Locale.ROOT);
        String noisyToken = Tokens.create();
        String quietToken = Tokens.create();
        Path settings = Files.writeString(run.directory().resolve(name + "-settings.yaml"),
                SETTINGS.formatted(Tokens.sha256(noisyToken), Tokens.sha256(quietToken)));
        List<Double> alone = new ArrayList<>();
        List<Double> beside = new ArrayList<>();
        try (HoldfastServer server = run.server(name, "token: " + UUID.randomUUID(),
                "settings: " + settings);
                Participants participants = new Participants();
                PerCaller<SagaSubmitter> sagas = new PerCaller<>(CALLERS,
                        () -> participants.submitter(server.address(), quietToken))) {
            Flood.Tenant noisy = new Flood.Tenant(server.address(), "noisy", noisyToken);
            Gids gids = new Gids();
            Callers.Call order = (caller, round) -> sagas.of(caller).submitAndWait("quiet:" + gids.next());
            Callers.Plan warmUp = new Callers.Plan(CALLERS, 0, run.warmUpMillis());
            Callers.Plan round = new Callers.Plan(CALLERS, SETTLE_MILLIS, Math.max(1, run.seconds() / ROUNDS) * 1_000,
                    PERIOD_MILLIS);
            if (kind == Kind.SEARCHES) {
                try (Flood history = new Flood(noisy)) {
                    history.submit(Flood.SEARCHED, FreePort.choose());
                }
            }
            p99Millis(warmUp, order);
            p99MillisBeside(kind, noisy, warmUp, order);
            for (int i = 0; i < ROUNDS; i++) {
                alone.add(p99Millis(round, order));
                beside.add(p99MillisBeside(kind, noisy, round, order));
                run.progress()
                        .say(String.format(Locale.ROOT, "round %d of %d: p99 %.1f ms, with the flood %.1f ms", i + 1,
                                ROUNDS, alone.getLast(), beside.getLast()));
            }
            server.process().requireAlive();
        }
        return BenchResult.ofFigures(name,
                new Figure(Median.of(alone), "ms",
                        "p99 latency of a tenant's two-step Sagas, at " + CALLERS * 1_000 / PERIOD_MILLIS
                                + " per second"),
                new Figure(Median.of(beside), "ms", "the same while another tenant " + kind.description),
                conditions.ended());
    }

    private static double p99MillisBeside(Kind kind, Flood.Tenant noisy, Callers.Plan plan, Callers.Call order)
            throws IOException, InterruptedException {
        try (Flood flood = new Flood(noisy)) {
            switch (kind) {
                case BEGINS -> flood.begins();
                case SEARCHES -> flood.searches();
                case HANGING -> flood.hangingCalls();
            }
            return p99Millis(plan, order);
        }
    }

    /** On platform threads, which do not queue behind the virtual threads of the flood. */
    private static double p99Millis(Callers.Plan plan, Callers.Call order) throws IOException, InterruptedException {
        Histogram micros = new ConcurrentHistogram(2);
        long countsFrom = System.nanoTime() + plan.warmUpMillis() * 1_000_000L;
        // Also counts the Sagas that end after the round, so that a stall cannot hide.
        Callers.run(plan, Thread.ofPlatform(), CpuTime.ofThisProcess(), (caller, round) -> {
            long started = System.nanoTime();
            order.make(caller, round);
            long ended = System.nanoTime();
            if (ended - countsFrom >= 0) {
                micros.recordValue((ended - started) / 1_000);
            }
        });
        return micros.getValueAtPercentile(99) / 1_000.0;
    }
}
