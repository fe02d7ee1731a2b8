package io.holdfast.delivery.stream;

/**
 * The load of a worker, for people and for scaling.
 *
 * @param name         the name that it has given itself
 * @param slots        how many calls it makes at the same time
 * @param taken        how many of these slots are in use
 * @param cpuLoad      0 to 1; negative if unknown
 * @param silentMillis since it was last heard
 * @param isLeaving    whether it accepts no more calls
 */
public record WorkerFigures(String name, int slots, int taken, double cpuLoad, long silentMillis,
        boolean isLeaving) {}
