package io.holdfast.bench.orders;

import io.holdfast.bench.measure.ProcessUsage;
import io.holdfast.components.HoldfastServer;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The connected processes that handle orders.
 *
 * @param applications the first one runs the callers
 */
public record Deployment(Role role, OrderDatabase database, HoldfastServer server, List<OrderJvm> applications) {
    /** Allows for Confirms that are being retried. */
    private static final Duration BALANCE_LIMIT = Duration.ofSeconds(30);

    private record Sample(long atNanos, long confirmed, long applicationNanos, long serverNanos, long databaseNanos,
            long compilerNanos) {}

    OrderJvm caller() {
        return applications.getFirst();
    }

    /** Applies the load without a break, measures it after the lead time, and then verifies the tables. */
    Round round(Side side, OrderLoad load, int leadMillis, int millis)
            throws IOException, InterruptedException, SQLException {
        caller().startRound(side, load, leadMillis, millis);
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos((long) leadMillis + millis);
        Thread.sleep(leadMillis);
        Sample from = sample(side);
        TimeUnit.NANOSECONDS.sleep(endNanos - System.nanoTime());
        Sample to = sample(side);
        OrderApplication.Placed placed = caller().awaitRound();
        database.requireBalance(placed.orders(), BALANCE_LIMIT);

        long orders = to.confirmed - from.confirmed;
        double toMicrosPerOrder = 1e-3 / Math.max(1, orders);
        double applicationNanos = to.applicationNanos - from.applicationNanos;
        double serverNanos = to.serverNanos - from.serverNanos;
        return new Round(orders * 1e9 / (to.atNanos - from.atNanos), placed.measured(),
                applicationNanos * toMicrosPerOrder,
                serverNanos * toMicrosPerOrder, (to.databaseNanos - from.databaseNanos) * toMicrosPerOrder,
                Math.max(0, to.compilerNanos - from.compilerNanos) / Math.max(1, applicationNanos + serverNanos));
    }

    /** The baseline is not charged for processes that it does not use. Reads the most time-critical values first. */
    private Sample sample(Side side) throws IOException, SQLException {
        boolean isBaseline = side == Side.BASELINE;
        List<OrderJvm> used = isBaseline ? List.of(caller()) : applications;
        long serverNanos = isBaseline ? 0 : server.process().cpuNanos();
        long applicationNanos = 0;
        for (OrderJvm application : used) {
            applicationNanos += application.process().cpuNanos();
        }
        long atNanos = System.nanoTime();
        long confirmed = database.confirmed();
        long databaseNanos = database.cpuNanos();
        long compilerNanos = isBaseline ? 0 : ProcessUsage.compilerNanos(server.process().pid());
        for (OrderJvm application : used) {
            compilerNanos += ProcessUsage.compilerNanos(application.process().pid());
        }
        return new Sample(atNanos, confirmed, applicationNanos, serverNanos, databaseNanos, compilerNanos);
    }
}
