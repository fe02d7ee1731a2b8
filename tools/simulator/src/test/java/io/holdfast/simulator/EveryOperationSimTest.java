package io.holdfast.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A script of transactions, once for every write and sync of the disk, with a crash in it. */
@Tag("slow")
class EveryOperationSimTest {

    private static final int TRANSACTIONS = 100;
    private static final long SEED = 7;

    @Test
    @Tag("extended")
    void aCrashInAnyWriteOrSyncBreaksNoGuarantee() {
        crashInEveryOperation(TRANSACTIONS);
    }

    @Test
    void shortScriptSurvivesACrashInAnyWriteOrSync() {
        crashInEveryOperation(20);
    }

    private static void crashInEveryOperation(int transactions) {
        long operations = Simulation.run(SEED, SimOptions.script(transactions, Long.MAX_VALUE)).diskOperations();
        assertThat(operations).isGreaterThan(transactions);
        int crashes = 0;
        for (long operation = 1; operation <= operations; operation++) {
            crashes += Simulation.run(SEED, SimOptions.script(transactions, operation)).lives();
        }
        System.out.printf("crashed in each of %d disk operations of %d transactions%n", operations, transactions);
        assertThat(crashes).isEqualTo((int) operations);
    }
}
