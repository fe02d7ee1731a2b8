package io.holdfast.examples.demo;

import io.holdfast.examples.fault.SeededHash;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Plans when to kill which process. The run is divided into equal parts, with one kill in each at a moment that the seed chooses. If the
 * coordinator is killed at all, the gateway is killed once. Workers, if there are any, are killed as often as the coordinator.
 */
final class KillPlan {
    /** The process to kill. */
    enum Victim {
        COORDINATOR, GATEWAY, WORKER
    }

    /**
     * One kill.
     *
     * @param atMillis after the start of the load
     * @param victim   the type of process; if there are several, they are killed in turn
     */
    record Kill(long atMillis, Victim victim) {}

    /** The first kill comes after the load is steady, and the last one early enough to observe the recovery. */
    private static final double FIRST_SHARE = 0.1;
    private static final double LAST_SHARE = 0.85;
    private static final double MILLE = 1000;

    private KillPlan() {
    }

    /** The kills in order. */
    static List<Kill> kills(DemoSettings settings) {
        List<Victim> victims = victims(settings);
        double runMillis = TimeUnit.SECONDS.toMillis(settings.seconds());
        double partMillis = runMillis * (LAST_SHARE - FIRST_SHARE) / Math.max(1, victims.size());
        List<Kill> kills = new ArrayList<>();
        for (int i = 0; i < victims.size(); i++) {
            double within = SeededHash.permille(settings.seed(), "kill", Integer.toString(i)) / MILLE;
            kills.add(new Kill(Math.round(runMillis * FIRST_SHARE + partMillis * (i + within)), victims.get(i)));
        }
        return kills;
    }

    /** Coordinator and worker alternate; the seed chooses the position of the gateway. */
    private static List<Victim> victims(DemoSettings settings) {
        List<Victim> victims = new ArrayList<>();
        for (int i = 0; i < settings.kills(); i++) {
            victims.add(Victim.COORDINATOR);
            if (settings.workers() > 0) {
                victims.add(Victim.WORKER);
            }
        }
        if (!victims.isEmpty()) {
            victims.add((int) Long.remainderUnsigned(SeededHash.of(settings.seed(), "gateway kill"),
                    victims.size() + 1), Victim.GATEWAY);
        }
        return victims;
    }
}
