package io.holdfast.examples.demo;

import io.holdfast.examples.fault.PlantedBug;
import java.net.URI;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one run.
 *
 * @param seconds    how long to place orders, 1 to 3600
 * @param rate       orders per second, 1 to 1000
 * @param seed       chooses orders, faults and the moments of the kills
 * @param faults     whether to inject faults
 * @param kills      how often to kill the coordinator, 0 to 20
 * @param nodes      how many nodes the coordinator has: 1, 3 or 5
 * @param workers    number of workers that make the coordinator's calls, 0 to 16; with 0 it makes them itself
 * @param components the databases and programs that the services use
 * @param separate   whether each service is a separate process
 * @param report     where to write the report
 * @param plant      an intentional bug to build in
 * @param move       whether orders move from an old engine to Holdfast meanwhile
 * @param old        the old engine, which speaks dtm's interface; null for a second Holdfast
 */
record DemoSettings(int seconds, int rate, long seed, boolean faults, int kills, int nodes, int workers,
        Components components, boolean separate, Path report, PlantedBug plant, boolean move, @Nullable URI old) {
    private static final int MOST_SECONDS = 3600;
    private static final int MOST_RATE = 1000;
    private static final int MOST_KILLS = 20;
    private static final int MOST_NODES = 5;
    private static final int MOST_WORKERS = 16;
    /** Bugs in parts that the Redis script and the Python service replace there. */
    private static final Set<PlantedBug> NOT_WITH_REAL_COMPONENTS = EnumSet.of(PlantedBug.STOCK_WITHOUT_CHECK,
            PlantedBug.COUPON_CANCEL_BURNS);

    /** @throws IllegalArgumentException if a value is out of its range; the message is for the user */
    DemoSettings {
        requireRange("--seconds", seconds, 1, MOST_SECONDS);
        requireRange("--rate", rate, 1, MOST_RATE);
        requireRange("--kills", kills, 0, MOST_KILLS);
        requireRange("--workers", workers, 0, MOST_WORKERS);
        if (nodes < 1 || nodes > MOST_NODES || nodes % 2 == 0) {
            throw new IllegalArgumentException("--nodes=" + nodes + ", allowed: 1, 3 or 5");
        }
        if (move && nodes != 1) {
            throw new IllegalArgumentException("--nodes=" + nodes + ", allowed: 1 with --move");
        }
        if (components == Components.REAL && NOT_WITH_REAL_COMPONENTS.contains(plant)) {
            throw new IllegalArgumentException(
                    "--plant=" + plant.optionName() + ", allowed: with --components embedded only");
        }
    }

    /** How many transactions have to be unfinished at a kill. At the first steps of a move there are few. */
    int wantedUnfinished() {
        return move ? 0 : Killer.WANTED_UNFINISHED;
    }

    int orders() {
        return seconds * rate;
    }

    private static void requireRange(String name, int value, int lowest, int highest) {
        if (value < lowest || value > highest) {
            throw new IllegalArgumentException(name + "=" + value + ", allowed: " + lowest + " to " + highest);
        }
    }
}
