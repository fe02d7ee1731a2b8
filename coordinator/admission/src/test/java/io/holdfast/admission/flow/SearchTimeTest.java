package io.holdfast.admission.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.engine.Coordinator;
import io.holdfast.engine.FairShare;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SearchTimeTest {

    private static final long MILLI = 1_000_000;

    private final VirtualClock clock = new VirtualClock();
    private final SearchTime time = new SearchTime(clock);
    private final List<String> started = new ArrayList<>();
    private final Queue<CompletableFuture<Void>> running = new ArrayDeque<>();

    @Test
    void searchesRunOneAtATimeAndTenantsTakeTurns() {
        search("noisy", 100);
        search("quiet", 1);
        assertThat(started).containsExactly("noisy");

        work(3);
        assertThat(started.subList(0, 4)).containsOnlyOnce("quiet");
    }

    @ParameterizedTest
    @CsvSource({"noisy, 1300, 1500", "'', 2000, 2000"})
    void onlyATenantThatKeepsSearchingIsSlowedDown(String tenant, int least, int most) {
        search(tenant, 2_000);
        work(400);
        assertThat(started).as("the time budget of one request").hasSizeGreaterThanOrEqualTo(400);

        work(9_600);
        assertThat(started).hasSizeBetween(least, most);
    }

    @Test
    void tenantDoesNotPayForAStallOfTheServer() {
        search("quiet", 2);
        clock.advance(5_000 * MILLI);
        work(1);
        assertThat(started).hasSize(2);
    }

    @Test
    void fullQueueRefusesOnlyTheTenantThatFilledIt() {
        search("noisy", 5_000);
        assertThat(search("noisy").exceptionNow()).isInstanceOf(Coordinator.Overloaded.class);
        assertThat(search("quiet")).isNotDone();
    }

    @Test
    void failedSearchEndsItsTurn() {
        assertThat(time.run(FairShare.NO_TENANT, () -> {
            throw new IllegalStateException();
        })).isCompletedExceptionally();
        search("quiet", 1);
        assertThat(started).containsExactly("quiet");
    }

    private void search(String tenant, int times) {
        for (int i = 0; i < times; i++) {
            var unused = search(tenant);
        }
    }

    private CompletableFuture<Void> search(String tenant) {
        return time.run(tenant, () -> {
            assertThat(running).isEmpty();
            CompletableFuture<Void> query = new CompletableFuture<>();
            started.add(tenant);
            running.add(query);
            return query;
        });
    }

    /** Each search takes a millisecond. */
    private void work(int millis) {
        for (int i = 0; i < millis; i++) {
            CompletableFuture<Void> query = running.peek();
            clock.advance(MILLI);
            if (query != null) {
                running.remove().complete(null);
                clock.advance(0);
            }
        }
    }
}
