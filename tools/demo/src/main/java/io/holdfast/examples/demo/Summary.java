package io.holdfast.examples.demo;

import io.holdfast.api.Operation;
import io.holdfast.examples.fault.FaultCounts;
import io.holdfast.examples.verifier.Check;
import io.holdfast.examples.verifier.Findings;
import io.holdfast.examples.verifier.SchemaIsolation;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** Prints the result of a run as text. */
record Summary(RunResult result, PrintWriter out) {

    void print() {
        List<Runnable> sections = List.of(this::orders, this::effects, this::faults, this::kills, this::safety,
                this::verdict);
        for (Runnable section : sections) {
            out.println();
            section.run();
        }
        out.flush();
    }

    private void orders() {
        Findings.Orders orders = result.findings().orders();
        line("orders   %d placed, %d confirmed, %d rejected", orders.placed(), orders.confirmed(),
                orders.rejectedByReason().values().stream().mapToLong(Long::longValue).sum());
        orders.rejectedByReason().entrySet().stream().sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .forEach(reason -> line("         %6d %5.1f%%  %s", reason.getValue(),
                        100.0 * reason.getValue() / orders.placed(), describe(reason.getKey())));
        line("orders   %d had an unknown outcome at first, %d of them were resolved", orders.unknown(),
                orders.unknownResolved());
        latency("tcc", result.statistics().latencyMicros(true));
        latency("saga", result.statistics().latencyMicros(false));
        line("         Latencies include faults and kills.");
        long pausedMillis = result.statistics().paused().toMillis();
        if (pausedMillis > 0) {
            line("         They exclude %d ms in which the load paused at %d open orders.", pausedMillis,
                    AutomaticRate.MAX_OPEN_ORDERS);
        }
    }

    private static String describe(String reason) {
        return switch (reason) {
            case "injected_reject" -> "rejected by an injected fault";
            case "no_answer_to_try" -> "no response to a Try";
            case "taken_back_by_coordinator" -> "cancelled by the coordinator";
            case "unreachable" -> "gateway unreachable";
            default -> reason.replace('_', ' ');
        };
    }

    private void latency(String mode, Histogram micros) {
        Latency latency = Latency.of(micros);
        if (latency.count() > 0) {
            line("latency  %-4s p50 %.0f ms, p99 %.0f ms, max %.0f ms over %d orders", mode, latency.p50(),
                    latency.p99(), latency.max(), latency.count());
        }
    }

    private void effects() {
        line("effects  %-7s%s", "", columns(Operation::wireName));
        result.findings().effects().forEach((service, counts) -> line("         %-7s%s", service,
                columns(operation -> counts.getOrDefault(operation.name(), 0L))));
    }

    private static String columns(Function<Operation, Object> cell) {
        return Stream.of(Operation.values()).map(operation -> "%11s".formatted(cell.apply(operation)))
                .collect(Collectors.joining());
    }

    private void faults() {
        if (!result.settings().faults()) {
            line("faults   off");
            return;
        }
        line("faults   %-29s%11s%11s", "", "injected", "triggered");
        result.faults().forEach(
                (kind, count) -> line("         %-29s%11d%11d", kind.wireName(), count.injected(), count.hits()));
    }

    private void kills() {
        line("kills    coordinator %d, gateway %d, workers %d", result.unfinishedAtKills().size(),
                result.gatewayKills(), result.workerKills());
        if (!result.unfinishedAtKills().isEmpty()) {
            line("kills    unfinished transactions at each kill: %s", list(result.unfinishedAtKills()));
        }
        if (!result.recoveriesMillis().isEmpty()) {
            line("kills    recovered after %s ms", list(result.recoveriesMillis()));
        }
    }

    private static String list(List<? extends Number> numbers) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    private void safety() {
        Findings findings = result.findings();
        line("safety   orders: %d lost, %d duplicated, %d phantom, %d partially confirmed", findings.count(Check.LOST),
                findings.count(Check.DUPLICATED), findings.count(Check.PHANTOM), findings.count(Check.MIXED));
        line("safety   money: %d cents of drift, %d cents left frozen", findings.count(Check.MONEY_DRIFT),
                findings.count(Check.FROZEN_LEFT));
        line("safety   resources: %d oversold, %d reservations left", findings.count(Check.OVERSOLD),
                findings.count(Check.RESERVATIONS_LEFT));
        MoveResult move = result.move();
        if (move != null) {
            line("move     at %s after %d traffic changes (slowest: %d ms) and %d automatic rollbacks", move.step(),
                    move.switches(), move.slowestMillis(), move.back());
            line("         orders: old engine %d, new engine %d; mismatches %d", move.byOld(), move.byNew(),
                    move.mismatches());
        }
        SchemaIsolation isolation = result.isolation();
        if (isolation != null) {
            line("tenants  %d schemas per database, each with its own SQL user", isolation.schemas());
            line("         rows %d, foreign rows %d, foreign grants %d", isolation.rows(), isolation.foreignRows(),
                    isolation.foreignGrants());
        }
    }

    private void verdict() {
        List<String> failures = result.failures();
        failures.forEach(failure -> line("FAILED   %s", failure));
        line("%d orders were confirmed despite %d coordinator kills and %d triggered faults.",
                result.findings().orders().confirmed(), result.unfinishedAtKills().size(),
                result.faults().values().stream().mapToLong(FaultCounts.Count::hits).sum());
        line(failures.isEmpty()
                ? "The databases show no lost, duplicated or stranded orders, stock or money."
                : "Verification failed: see the lines that start with FAILED.");
        line("verdict  %s (seed %d)", failures.isEmpty() ? "ok" : "failed", result.settings().seed());
    }

    private void line(String format, Object... values) {
        out.println(String.format(Locale.ROOT, format, values));
    }
}
