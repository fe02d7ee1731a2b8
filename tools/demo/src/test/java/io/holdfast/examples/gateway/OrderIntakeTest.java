package io.holdfast.examples.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.examples.fault.FaultCounts;
import io.holdfast.examples.fault.PlantedBug;
import io.holdfast.examples.market.Market;
import io.holdfast.examples.rest.CoordinatorNodes;
import io.holdfast.examples.rest.Credentials;
import io.holdfast.examples.rest.RestClient;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Whom the gateway takes in; the orders themselves wait until the test lets them go. */
class OrderIntakeTest {
    private static final URI NOBODY = URI.create("http://127.0.0.1:9");
    private static final Duration WAIT = Duration.ofSeconds(30);

    private final Market market = new Market(1, 2 * ConcurrencyLimit.MOST);
    private final ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor();
    private final CountDownLatch letGo = new CountDownLatch(1);
    private final AtomicInteger run = new AtomicInteger();
    private final OrderIntake intake = intake((_, _) -> {
        run.incrementAndGet();
        letGo.await();
        return Outcome.confirmed();
    });

    @AfterEach
    void end() {
        workers.shutdownNow();
    }

    @Test
    void whoFindsNoRoomIsRefusedAndNothingIsDone() {
        List<CompletableFuture<Outcome>> taken = fill();

        assertThat(intake.place(market.order(ConcurrencyLimit.FIRST))).isEmpty();

        letGo.countDown();
        assertThat(taken).allSatisfy(
                outcome -> assertThat(outcome).succeedsWithin(WAIT).isEqualTo(Outcome.confirmed()));
        assertThat(run).hasValue(ConcurrencyLimit.FIRST);
    }

    @Test
    void thereIsRoomAgainWhenOrdersAreDone() {
        List<CompletableFuture<Outcome>> taken = fill();
        letGo.countDown();
        taken.forEach(outcome -> assertThat(outcome).succeedsWithin(WAIT));

        assertThat(intake.place(market.order(ConcurrencyLimit.FIRST))).hasValueSatisfying(
                outcome -> assertThat(outcome).succeedsWithin(WAIT).isEqualTo(Outcome.confirmed()));
    }

    @Test
    void whoSendsAgainGetsTheOutcomeOfTheFirstAlsoWhereThereIsNoRoom() {
        fill();

        CompletableFuture<Outcome> again = intake.place(market.order(0)).orElseThrow();
        assertThat(again).isNotDone();

        letGo.countDown();
        assertThat(again).succeedsWithin(WAIT).isEqualTo(Outcome.confirmed());
        assertThat(run).hasValueLessThanOrEqualTo(ConcurrencyLimit.FIRST);
    }

    @Test
    void whoAsksForAnOrderThatIsUnderWayLearnsThat() {
        fill();

        assertThat(intake.lookUp(market.order(0).requestId())).isCompletedWithValueMatching(
                outcome -> outcome.orElseThrow().equals(Outcome.unknown("under_way")));
    }

    @Test
    void anOrderThatFailsInTheGatewayIsUnknownAndGivesItsPlaceBack() {
        OrderIntake failing = intake((_, _) -> {
            throw new IllegalStateException("on purpose");
        });

        for (int i = 0; i < 2 * ConcurrencyLimit.FIRST; i++) {
            CompletableFuture<Outcome> outcome = failing.place(market.order(0)).orElseThrow();
            assertThat(outcome).succeedsWithin(WAIT).isEqualTo(Outcome.unknown("gateway_failed"));
        }
    }

    private List<CompletableFuture<Outcome>> fill() {
        List<CompletableFuture<Outcome>> taken = new ArrayList<>();
        for (int i = 0; i < ConcurrencyLimit.FIRST; i++) {
            taken.add(intake.place(market.order(i)).orElseThrow());
        }
        return taken;
    }

    private OrderIntake intake(OrderFlow flow) {
        CoordinatorNodes nodes = new CoordinatorNodes(List.of(NOBODY), Credentials.NONE);
        Duration brief = Duration.ofSeconds(1);
        RetryingCoordinator coordinator = new RetryingCoordinator(
                new RestClient(nodes, brief), new DtmSagas(nodes), null, new FaultCounts());
        return new OrderIntake(new DirectPlacement(market.catalogue(), coordinator, flow, flow, flow), PlantedBug.NONE,
                workers);
    }
}
