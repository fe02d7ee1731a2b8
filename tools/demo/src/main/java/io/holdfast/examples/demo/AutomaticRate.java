package io.holdfast.examples.demo;

/** Chooses the orders per second of a run without {@code --rate}. */
final class AutomaticRate {
    /** More orders would not test anything else. */
    static final int MAX_RATE = 60;
    /** Leaves space for the bursts around a kill below the gateway's lowest limit, which is 200. */
    static final int MAX_OPEN_ORDERS = 100;
    /** The remaining capacity goes to retries, restarts and the backlog after them. */
    private static final double UTILIZATION = 0.4;

    private AutomaticRate() {
    }

    /** The lowest rate at which the run is subject to the same checks as at {@link #MAX_RATE}. */
    static int lowest(DemoSettings settings) {
        int forAllTenants = RunResult.ORDERS_FOR_EVERYTHING * Math.max(1, settings.tenants());
        int orders = forAllTenants <= MAX_RATE * settings.seconds() ? forAllTenants : RunResult.ORDERS_FOR_EVERYTHING;
        return Math.clamp(Math.ceilDiv(orders, settings.seconds()), settings.move() ? MigrationDriver.ENOUGH_FOR_5 : 1,
                MAX_RATE);
    }

    /** @param ordersPerSecond the throughput of the warm-up */
    static int choose(DemoSettings settings, double ordersPerSecond) {
        return Math.clamp((long) (ordersPerSecond * UTILIZATION), lowest(settings), MAX_RATE);
    }
}
