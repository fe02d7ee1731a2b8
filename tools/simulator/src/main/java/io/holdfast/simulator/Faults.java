package io.holdfast.simulator;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Draws faults from the seed, with one stream per kind. In each seed some kinds happen often, some seldom and some
 * never, because bugs hide where everything always happens.
 */
final class Faults {

    /** In percent of the usual rate: each kind gets one of these in each seed. */
    private static final int[] RATES = {0, 30, 100, 100, 250};

    private final ExcludedFaults faultless;
    private final Map<Fault, RandomGenerator> randoms = new EnumMap<>(Fault.class);
    private final int[] percent = new int[Fault.values().length];
    private final int[] chances = new int[Fault.values().length];
    private final int[] struck = new int[Fault.values().length];
    private boolean healed;

    Faults(Streams streams, ExcludedFaults faultless) {
        this.faultless = faultless;
        RandomGenerator rates = streams.of("rates");
        for (Fault fault : Fault.values()) {
            randoms.put(fault, streams.of(fault.name()));
            percent[fault.ordinal()] = RATES[rates.nextInt(RATES.length)];
        }
        // Even a quiet seed has network faults.
        for (Fault fault : new Fault[]{Fault.LOSS, Fault.DUPLICATE, Fault.LOST_REPLY}) {
            percent[fault.ordinal()] = Math.max(100, percent[fault.ordinal()]);
        }
    }

    /** Whether the fault happens at this chance. */
    boolean strikes(Fault fault) {
        int kind = fault.ordinal();
        boolean drawn = random(fault).nextInt(fault.oneIn * 100) < percent[kind];
        if (!drawn) {
            return false;
        }
        // Counted even if it is omitted, so that omitting one does not renumber the others.
        int ordinal = chances[kind]++;
        if (healed || faultless.leavesOut(fault, ordinal)) {
            return false;
        }
        struck[kind]++;
        return true;
    }

    /** Random numbers for the details of a fault of this kind. */
    RandomGenerator random(Fault fault) {
        RandomGenerator random = randoms.get(fault);
        if (random == null) {
            throw new IllegalStateException("no stream for " + fault);
        }
        return random;
    }

    /** Ends all faults. */
    void heal() {
        healed = true;
    }

    boolean isHealed() {
        return healed;
    }

    /** Number of faults of each kind that happened or were omitted, in the order of {@link Fault}. */
    List<Integer> chances() {
        return Arrays.stream(chances).boxed().toList();
    }

    /** Number of faults of a kind that happened. */
    int struck(Fault fault) {
        return struck[fault.ordinal()];
    }
}
