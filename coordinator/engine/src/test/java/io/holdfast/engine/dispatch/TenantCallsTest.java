package io.holdfast.engine.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Operation;
import org.junit.jupiter.api.Test;

class TenantCallsTest {
    private final Bench bench = new Bench();

    TenantCallsTest() {
        bench.partitionsByTenant = false;
    }

    @Test
    void hangingParticipantsOfOneTenantLeaveHalfOfTheCalls() {
        for (int host = 0; host < 100; host++) {
            owe("hangs" + host + ":1", "noisy:" + host + "-", 100);
        }
        assertThat(bench.run(5_000).dispatcher.figures().inFlight())
                .isEqualTo(DispatchOptions.DEFAULT.maxInFlight() / 2);
        assertThat(bench.dispatcher.figures().waitingForRoom()).isPositive();

        owe("shop:1", "quiet:", 10);
        assertThat(bench.settle().startedOn("shop:1")).hasSize(10);
    }

    @Test
    void callsThatWaitedForTheShareAreAllMade() {
        bench.room = 4;
        for (int host = 0; host < 100; host++) {
            bench.host("slow" + host + ":1", 100, Bench.OK);
            owe("slow" + host + ":1", "noisy:" + host + "-", 3);
        }
        assertThat(bench.run(60_000).started).hasSize(300);
        assertThat(bench.dispatcher.remembersNothing()).isTrue();
    }

    @Test
    void backlogAtASharedParticipantDoesNotQueueAnotherTenant() {
        owe("shared:1", "noisy:", 2_000);
        bench.run(5_000);

        owe("shared:1", "quiet:", 10);
        assertThat(bench.settle().started).filteredOn(one -> one.call.gid().startsWith("quiet:")).hasSize(10);
    }

    @Test
    void manyTenantsDoNotMultiplyTheCallsToOneParticipant() {
        for (int tenant = 0; tenant < 2_000; tenant++) {
            owe("shared:1", "t" + tenant + ":", 2);
        }
        assertThat(bench.run(5_000).dispatcher.figures().inFlight())
                .isLessThanOrEqualTo(2 * DispatchOptions.DEFAULT.maxInFlightPerEndpoint() + Target.MAX_ENDPOINTS + 1);
    }

    private void owe(String host, String gidPrefix, int calls) {
        for (int i = 0; i < calls; i++) {
            bench.owe(host, gidPrefix + i, Operation.CONFIRM);
        }
    }
}
