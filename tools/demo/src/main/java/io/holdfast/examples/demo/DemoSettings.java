package io.holdfast.examples.demo;

import io.holdfast.api.Operation;
import io.holdfast.examples.fault.FaultKind;
import io.holdfast.examples.fault.PlantedBug;
import io.holdfast.examples.market.Market;
import io.holdfast.examples.market.OrderMode;
import io.holdfast.examples.participant.MallService;
import java.net.URI;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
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
 * @param report     where to write the report
 * @param plant      an intentional bug to build in
 * @param move       whether orders move from an old engine to Holdfast meanwhile
 * @param old        the old engine, which speaks dtm's interface; null for a second Holdfast
 * @param kinds      the kinds of orders, used in turn
 * @param tenants    the number of tenants, 0 to 1000
 * @param automaticRate whether the demo adapts the rate to the machine
 * @param keep       whether the shop keeps running after a run that passed
 * @param localWorkers the maximum number of workers that each node starts itself, 0 to 16
 */
record DemoSettings(int seconds, int rate, long seed, boolean faults, int kills, int nodes, int workers,
        Components components, Path report, PlantedBug plant, boolean move, @Nullable URI old,
        List<OrderMode> kinds, int tenants, boolean automaticRate, boolean keep, int localWorkers) {
    private static final int MOST_SECONDS = 3600;
    static final int MOST_RATE = 1000;
    private static final int MOST_KILLS = 20;
    private static final int MOST_NODES = 5;
    private static final int MOST_WORKERS = 16;
    private static final int MAX_TENANTS = 1000;
    /** Bugs in parts that the Redis script and the Python service replace there. */
    private static final Set<PlantedBug> NOT_WITH_REAL_COMPONENTS = EnumSet.of(PlantedBug.STOCK_WITHOUT_CHECK,
            PlantedBug.COUPON_CANCEL_BURNS);

    /** @throws IllegalArgumentException if a value is out of its range; the message is for the user */
    DemoSettings {
        requireRange("--seconds", seconds, 1, MOST_SECONDS);
        requireRange("--rate", rate, 1, MOST_RATE);
        requireRange("--kills", kills, 0, MOST_KILLS);
        requireRange("--workers", workers, 0, MOST_WORKERS);
        requireRange("--local-workers", localWorkers, 0, MOST_WORKERS);
        if (workers > 0 && localWorkers > 0) {
            throw new IllegalArgumentException("--local-workers is not allowed with --workers " + workers);
        }
        if (nodes < 1 || nodes > MOST_NODES || nodes % 2 == 0) {
            throw new IllegalArgumentException("--nodes=" + nodes + ", allowed: 1, 3 or 5");
        }
        requireRange("--tenants", tenants, 0, MAX_TENANTS);
        if (tenants > 0 && (move || components == Components.REAL)) {
            throw new IllegalArgumentException(
                    "--tenants=" + tenants + ", allowed: 0 with --move or --components real");
        }
        if (move && !kinds.equals(Market.DEFAULT_KINDS)) {
            throw new IllegalArgumentException(
                    "--kinds is not allowed with --move, where the engine determines the kind");
        }
        if (move && keep) {
            throw new IllegalArgumentException("--keep is not allowed with --move");
        }
        if (move && nodes != 1) {
            throw new IllegalArgumentException("--nodes=" + nodes + ", allowed: 1 with --move");
        }
        if (components == Components.REAL && NOT_WITH_REAL_COMPONENTS.contains(plant)) {
            throw new IllegalArgumentException(
                    "--plant=" + plant.optionName() + ", allowed: with --components embedded only");
        }
    }

    DemoSettings withRate(int ordersPerSecond) {
        return new DemoSettings(seconds, ordersPerSecond, seed, faults, kills, nodes, workers, components, report,
                plant, move, old, kinds, tenants, automaticRate, keep, localWorkers);
    }

    /** How many transactions have to be unfinished at a kill. At the first steps of a move there are few. */
    int wantedUnfinished() {
        return move ? 0 : Killer.WANTED_UNFINISHED;
    }

    Market market() {
        return new Market(seed, orders(), kinds, tenants);
    }

    /** Whether the kinds of orders in this run can trigger a fault. */
    boolean exercises(FaultKind fault) {
        return switch (fault) {
            case LATE_TRY -> kinds.contains(OrderMode.TCC);
            case BUSINESS_REJECT -> hasSagas();
            default -> true;
        };
    }

    /** Whether an operation regularly takes effect in a service. A nested TCC is normally cancelled only if its Try had no effect. */
    boolean exercises(String service, Operation operation) {
        boolean isStock = service.equals(MallService.STOCK.wireName());
        return switch (operation) {
            case TRY, CONFIRM -> kinds.contains(OrderMode.TCC) || (isStock && kinds.contains(OrderMode.MIXED));
            case CANCEL -> kinds.contains(OrderMode.TCC);
            case ACTION -> isStock ? kinds.contains(OrderMode.SAGA) : hasSagas();
            case COMPENSATE -> hasSagas();
        };
    }

    private boolean hasSagas() {
        return kinds.contains(OrderMode.SAGA) || kinds.contains(OrderMode.MIXED);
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
