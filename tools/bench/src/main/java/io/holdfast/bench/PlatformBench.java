package io.holdfast.bench;

import io.holdfast.bench.child.IdleBranches;
import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Callers;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.CpuTime;
import io.holdfast.bench.measure.Figure;
import io.holdfast.bench.measure.Rounds;
import io.holdfast.bench.process.Jvms;
import io.holdfast.bench.wire.Gids;
import io.holdfast.bench.wire.Participants;
import io.holdfast.bench.wire.PerCaller;
import io.holdfast.bench.wire.SagaSubmitter;
import io.holdfast.bench.wire.SmallServer;
import io.holdfast.client.Holdfast;
import io.holdfast.components.HoldfastServer;
import io.holdfast.components.Tokens;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The CPU cost of roles, tenants, a flow rule and sampled traces. The baseline is a second server with nothing configured. */
final class PlatformBench implements Benchmark {

    private static final int SAGA_CALLERS = 64;
    private static final int TCC_CALLERS = 256;
    private static final String SETTINGS = """
            tenants: [acme, zeta]
            tokens:
              orders: {role: service, tenant: acme, branches: [stock, money], sha256: "%s"}
            flow-rules:
            - {resource: orders, grade: QPS, count: 1000000}
            version: 1
            """;

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        String token = Tokens.create();
        Path settings = Files.writeString(run.directory().resolve("settings.yaml"),
                SETTINGS.formatted(Tokens.sha256(token)));
        try (SmallServer collector = new SmallServer(() -> (target, body) -> "");
                HoldfastServer plain = run.server("plain");
                HoldfastServer shared = HoldfastServer.start(run.directory(), "shared", Jvms.server(run.serverMain(),
                        Map.of("OTEL_EXPORTER_OTLP_ENDPOINT", "http://127.0.0.1:" + collector.address().getPort(),
                                "OTEL_TRACES_SAMPLER", "parentbased_traceidratio", "OTEL_TRACES_SAMPLER_ARG", "0.01"),
                        "token: " + UUID.randomUUID(), "settings: " + settings)).awaitListening()) {
            return List.of(sagas(run, plain, shared, token), tccs(run, plain, shared, token));
        }
    }

    private static BenchResult sagas(Run run, HoldfastServer plain, HoldfastServer shared, String token)
            throws Exception {
        Gids gids = new Gids();
        try (Participants participants = new Participants();
                PerCaller<SagaSubmitter> anonymous = new PerCaller<>(SAGA_CALLERS,
                        () -> participants.submitter(plain.address()));
                PerCaller<SagaSubmitter> tenant = new PerCaller<>(SAGA_CALLERS,
                        () -> participants.submitter(shared.address(), token))) {
            return compare(run, "saga", SAGA_CALLERS,
                    plan -> Callers.run(plan, CpuTime.with(plain.process()),
                            (caller, round) -> anonymous.of(caller).submitAndWait(gids.next())),
                    plan -> Callers.run(plan, CpuTime.with(shared.process()),
                            (caller, round) -> tenant.of(caller).submitAndWait("acme:" + gids.next())));
        }
    }

    private static BenchResult tccs(Run run, HoldfastServer plain, HoldfastServer shared, String token)
            throws Exception {
        try (Holdfast anonymous = Holdfast.connect(Map.of("holdfast.server", plain.url().toString()));
                Holdfast tenant = Holdfast
                        .connect(Map.of("holdfast.server", shared.url().toString(), "holdfast.token", token))) {
            Runnable baseline = IdleBranches.localOrders(anonymous);
            Runnable configured = IdleBranches.localOrders(tenant);
            return compare(run, "tcc", TCC_CALLERS,
                    plan -> Callers.run(plan, CpuTime.with(plain.process()), (caller, round) -> baseline.run()),
                    plan -> Callers.run(plan, CpuTime.with(shared.process()), (caller, round) -> configured.run()));
        }
    }

    private static BenchResult compare(Run run, String workload, int callers, Rounds.Workload baseline,
            Rounds.Workload configured) throws Exception {
        Conditions conditions = run.conditions();
        Rounds rounds = Rounds.take(run.plan(callers), baseline, configured,
                run.progress());
        return new BenchResult("platform-" + workload,
                new Figure(rounds.baseline().cpuMicrosPerOp(), "us",
                        "CPU time per transaction of " + workload + "-" + callers),
                new Figure(rounds.holdfast().cpuMicrosPerOp(), "us",
                        "the same with roles, tenants, a flow rule and traces"),
                rounds.cpuRatio(), Map.of("turns", rounds.count()),
                conditions.ended());
    }
}
