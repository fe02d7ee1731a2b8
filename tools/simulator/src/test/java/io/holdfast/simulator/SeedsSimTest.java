package io.holdfast.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The production engine under faults drawn from seeds. */
class SeedsSimTest {

    /** More, or others, by {@code -Dholdfast.seeds=N -Dholdfast.firstSeed=N}. */
    private static final int SEEDS = Integer.getInteger("holdfast.seeds", 150);
    private static final int QUIET_SEEDS = Integer.getInteger("holdfast.quietSeeds", 2_000);
    private static final long FIRST_SEED = Long.getLong("holdfast.firstSeed", 1);
    private static final int TRANSACTIONS = 200;
    private static final int FAULTS = 50;
    private static final int THREADS = 2;

    @Test
    void firstSeedsBreakNoGuarantee() throws InterruptedException {
        SeedSearch.Totals totals = search(SimOptions.swarm(TRANSACTIONS), 25);
        assertThat(totals.fewestFaults()).isGreaterThanOrEqualTo(FAULTS);
        assertThat(totals.of(ResourceCase.GRANTED_AFTER_WAIT)).isPositive();
        search(SimOptions.quiet(), 200);
    }

    @Test
    @Tag("extended")
    void noSeedBreaksAGuarantee() throws InterruptedException {
        SeedSearch.Totals totals = search(SimOptions.swarm(TRANSACTIONS), SEEDS);
        assertThat(totals.fewestFaults()).isGreaterThanOrEqualTo(FAULTS);
        // A run in which nothing happened would prove nothing.
        for (Fault fault : Fault.values()) {
            assertThat(totals.of(fault)).as(fault.name()).isPositive();
        }
        for (ResourceCase occurred : ResourceCase.values()) {
            assertThat(totals.of(occurred)).as(occurred.name()).isPositive();
        }
        assertThat(totals.snapshots()).isGreaterThan(SEEDS);
        assertThat(totals.elections()).isGreaterThan(SEEDS);
        assertThat(totals.installed()).isPositive();
        assertThat(totals.given()).isGreaterThan(SEEDS);
        assertThat(totals.handedBack()).isPositive();
        assertThat(totals.givenUp()).isPositive();
        assertThat(totals.confirmed()).isGreaterThan(SEEDS);
        assertThat(totals.cancelled()).isGreaterThan(SEEDS);
    }

    @Test
    @Tag("extended")
    void noQuietSeedBreaksAGuarantee() throws InterruptedException {
        search(SimOptions.quiet(), QUIET_SEEDS);
    }

    private static SeedSearch.Totals search(SimOptions options, int seeds) throws InterruptedException {
        long began = System.nanoTime();
        SeedSearch search = new SeedSearch(options, FIRST_SEED, seeds, () -> true, false);
        SeedSearch.Found found = search.run(THREADS);
        System.out.printf(Locale.ROOT, "%s in %.1f s%n", search.totals(), (System.nanoTime() - began) / 1e9);
        if (found != null) {
            throw found.violation();
        }
        assertThat(search.totals().seeds()).isEqualTo(seeds);
        return search.totals();
    }
}
