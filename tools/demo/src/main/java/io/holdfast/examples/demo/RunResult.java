package io.holdfast.examples.demo;

import io.holdfast.api.Operation;
import io.holdfast.examples.fault.FaultCounts;
import io.holdfast.examples.fault.FaultKind;
import io.holdfast.examples.load.LoadStatistics;
import io.holdfast.examples.verifier.Findings;
import io.holdfast.examples.verifier.SchemaIsolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * All results of a run.
 *
 * @param settings          the settings of the run
 * @param findings          the findings of the verifier
 * @param statistics             latencies
 * @param faults            faults of all processes
 * @param unfinishedAtKills the number of unfinished transactions at each kill of the coordinator
 * @param gatewayKills      how often the gateway was killed
 * @param workerKills       how often a worker was killed
 * @param recoveriesMillis  from each kill to the first durable decision after it
 * @param unfinishedAtEnd   transactions that the coordinator has not finished
 * @param move              how the move has ended; null without one
 * @param isolation         the separation of the tenants; null without tenants
 */
record RunResult(DemoSettings settings, Findings findings, LoadStatistics statistics,
        Map<FaultKind, FaultCounts.Count> faults,
        List<Integer> unfinishedAtKills, int gatewayKills, int workerKills, List<Long> recoveriesMillis,
        int unfinishedAtEnd, @Nullable MoveResult move, @Nullable SchemaIsolation isolation) {
    /** With fewer orders it may be chance that a fault did not occur, or that no compensation was needed. */
    static final int ORDERS_FOR_EVERYTHING = 600;
    /** Of so many orders at least one should succeed, whatever faults occur. */
    private static final int ORDERS_FOR_A_CONFIRMED_ONE = 20;
    /** A service that refuses more than so many orders for each confirmed one proves little. */
    private static final int MOST_PLACED_FOR_ONE_CONFIRMED = 20;
    /**
     * The number of confirmed orders that is always sufficient: a run with the default options must reach it. The machine limits how many
     * orders succeed per minute, and an option sets how many are placed. A percentage alone would demand more than two cores can do at 300
     * orders per second, where refusing is correct.
     */
    private static final int ENOUGH_CONFIRMED = 180;

    /** The business reasons for a rejection. */
    private static final List<String> BUSINESS_REASONS = List.of("insufficient_stock", "insufficient_balance",
            "coupon_not_usable");

    /** The reasons why the run failed; empty if it succeeded. */
    List<String> failures() {
        List<String> failures = new ArrayList<>(findings.violations());
        Findings.Orders orders = findings.orders();
        if (orders.placed() != settings.orders()) {
            failures.add("placed=" + orders.placed() + ", expected: " + settings.orders());
        }
        // A slow machine has to confirm as many orders as a fast one.
        long offered = settings.automaticRate() ? settings.withRate(AutomaticRate.MAX_RATE).orders() : orders.placed();
        long leastConfirmed = settings.orders() >= ORDERS_FOR_A_CONFIRMED_ONE
                ? Math.clamp(offered / MOST_PLACED_FOR_ONE_CONFIRMED, 1, ENOUGH_CONFIRMED)
                : 0;
        if (orders.confirmed() < leastConfirmed) {
            // A service that refuses everything breaks no promise, but proves nothing.
            failures.add("confirmed=" + orders.confirmed() + " of " + orders.placed() + ", allowed: at least "
                    + leastConfirmed);
        }
        if (unfinishedAtEnd > 0) {
            failures.add("unfinishedAtEnd=" + unfinishedAtEnd + ", allowed: 0");
        }
        if (isolation != null) {
            failures.addAll(isolation.failures(settings.tenants()));
        }
        if (move != null) {
            failures.addAll(move.failures());
        }
        if (unfinishedAtKills.size() < settings.kills()) {
            failures.add("kills=" + unfinishedAtKills.size() + ", expected: " + settings.kills());
        }
        if (settings.workers() > 0 && workerKills < settings.kills()) {
            failures.add("workerKills=" + workerKills + ", expected: " + settings.kills());
        }
        if (settings.faults() && settings.orders() >= ORDERS_FOR_EVERYTHING) {
            faults.forEach((kind, count) -> {
                if (count.hits() == 0 && settings.exercises(kind)) {
                    failures.add("the fault " + kind.wireName()
                            + " never occurred, so the run does not test it; place more orders");
                }
            });
            findings.effects().forEach((service, effects) -> requireEveryEffect(service, effects, failures));
            // If most orders fail because the machine is busy, or each tenant has few, goods and coupons do not run out.
            if (2 * orders.confirmed() >= orders.placed()
                    && settings.orders() >= ORDERS_FOR_EVERYTHING * settings.tenants()) {
                requireEveryReason(orders, failures);
            }
        }
        if (settings.orders() >= ORDERS_FOR_EVERYTHING) {
            unfinishedAtKills.stream().filter(count -> count < settings.wantedUnfinished())
                    .forEach(count -> failures
                            .add("only " + count + " transactions were unfinished at a kill, expected: at least "
                                    + Killer.WANTED_UNFINISHED + "; place more orders"));
        }
        return failures;
    }

    private static void requireEveryReason(Findings.Orders orders, List<String> failures) {
        for (String reason : BUSINESS_REASONS) {
            if (!orders.rejectedByReason().containsKey(reason)) {
                failures.add("no order was rejected for " + reason + ", so the run does not test this case;"
                        + " place more orders");
            }
        }
    }

    private void requireEveryEffect(String service, Map<String, Long> effects, List<String> failures) {
        for (Operation operation : Operation.values()) {
            if (!effects.containsKey(operation.name()) && settings.exercises(service, operation)) {
                failures.add("no " + operation.name() + " ever took effect in the " + service
                        + " service, so the run does not test this operation; place more orders");
            }
        }
    }
}
