package io.holdfast.test;

import static io.holdfast.client.Workflow.await;
import static io.holdfast.client.Workflow.patched;
import static io.holdfast.client.Workflow.sleep;
import static io.holdfast.client.Workflow.step;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.api.NoTransactionException;
import io.holdfast.api.RejectedException;
import io.holdfast.api.State;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Message;
import io.holdfast.client.Messages;
import io.holdfast.client.Outcome;
import io.holdfast.client.OutcomeEvent;
import io.holdfast.client.TransactionContext;
import io.holdfast.fence.Fence;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Signals, timers, results, patches and delayed messages, on the virtual clock. */
@HoldfastTest
class WaitingWorkflowsTest {

    record Payment(String id, long cents) {}

    @Branch(value = "checkout", rejectOn = IllegalStateException.class)
    interface Checkout {
        @Action
        String run(int order);

        @Compensate
        void cancel(int order);
    }

    private final JdbcDataSource database = new JdbcDataSource();
    private final List<String> effects = new CopyOnWriteArrayList<>();
    private volatile Supplier<String> code = () -> {
        step("reserve", () -> effects.add("reserved"), () -> effects.add("released"));
        return await("payment", Payment.class, ofMinutes(15)).orElseThrow(() -> new RejectedException("unpaid", "no"))
                .id();
    };
    private Holdfast holdfast;
    private TestCoordinator coordinator;
    private Checkout checkout;
    private Messages messages;

    @BeforeEach
    void register(Holdfast client, TestCoordinator testCoordinator) {
        holdfast = client;
        coordinator = testCoordinator;
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        messages = holdfast.messages(Fence.local(database));
        checkout = holdfast.register(Checkout.class, workflow(), Fence.steps(database));
    }

    private Checkout workflow() {
        return new Checkout() {
            @Override
            public String run(int order) {
                return code.get();
            }

            @Override
            public void cancel(int order) {
                // The steps have undos.
            }
        };
    }

    private String start() {
        String gid = holdfast.saga().then(checkout::run, 1).start();
        coordinator.state(gid);
        return gid;
    }

    private Outcome<String> result(String gid) {
        coordinator.settle();
        return holdfast.result(gid, String.class);
    }

    private String send(Message message, boolean commits) throws SQLException {
        try (Connection transaction = database.getConnection()) {
            transaction.setAutoCommit(false);
            String gid = message.send(transaction);
            if (commits) {
                transaction.commit();
            } else {
                transaction.rollback();
            }
            return gid;
        }
    }

    private void assertTooLate(String gid) {
        assertThatThrownBy(() -> holdfast.signal(gid, "payment", new Payment("late", 1)))
                .isInstanceOfSatisfying(RejectedException.class, e -> assertThat(e.code()).isEqualTo("too_late"));
    }

    @Test
    void signalWakesTheWorkflowAcrossARestart() {
        String gid = start();
        coordinator.advance(ofMinutes(14));
        coordinator.restart();
        assertThat(result(gid)).isInstanceOf(Outcome.Pending.class);

        holdfast.signal(gid, "payment", new Payment("p1", 700), "p1");

        assertThat(result(gid).get()).isEqualTo("p1");
        holdfast.signal(gid, "payment", new Payment("p1", 700), "p1");
        assertTooLate(gid);
        assertThat(effects).containsExactly("reserved");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void workflowThatIsSubmittedAgainAfterARestoreKnowsItsSignals(boolean hasEnded) {
        code = () -> await("payment", Payment.class, ofMinutes(15)).orElseThrow().id()
                + await("payment", Payment.class, ofMinutes(15)).orElseThrow().id();
        String gid = start();
        holdfast.signal(gid, "payment", new Payment("p1", 700), "p 1\u00e9");
        if (hasEnded) {
            holdfast.signal(gid, "payment", new Payment("p2", 700), "p2");
        }
        coordinator.settle();

        try (Holdfast restored = Holdfast.connect(Map.of("holdfast.server", "embedded"))) {
            Checkout again = restored.register(Checkout.class, workflow(), Fence.steps(database));
            var unused = restored.saga().gid(gid).then(again::run, 1).waitUpTo(Duration.ofMillis(hasEnded ? 30_000 : 1))
                    .run();
            restored.signal(gid, "payment", new Payment("p1", 700), "p 1\u00e9");
            restored.signal(gid, "payment", new Payment("p2", 700), "p2");

            if (!hasEnded) {
                assertThat(restored.result(gid, String.class, ofMinutes(1)).get()).isEqualTo("p1p2");
            }
            assertThatThrownBy(() -> restored.signal(gid, "payment", new Payment("p3", 700), "p3"))
                    .isInstanceOfSatisfying(RejectedException.class, e -> assertThat(e.code()).isEqualTo("too_late"));
        }
    }

    @Test
    void timeoutRunsTheUndoAndTheSenderIsTold() {
        String gid = start();

        coordinator.advance(ofMinutes(15));

        assertThat(coordinator.state(gid)).isEqualTo(State.CANCELLED);
        assertThat(effects).containsExactly("reserved", "released");
        assertTooLate(gid);
    }

    @Test
    void waitingWorkflowCanBeCancelled() {
        String gid = start();

        holdfast.cancel(gid);

        assertThat(coordinator.state(gid)).isEqualTo(State.CANCELLED);
        assertThat(effects).containsExactly("reserved", "released");
    }

    @Test
    void signalIsKeptDuringASleep() {
        code = () -> {
            sleep(ofDays(1));
            return await("go", ofMinutes(1)) + " " + await("go", ofMinutes(-1));
        };
        String gid = start();

        holdfast.signal(gid, "go", null);
        coordinator.advance(ofDays(1).minusMillis(1));
        assertThat(coordinator.state(gid)).isEqualTo(State.RUNNING);
        coordinator.advance(ofMinutes(1));

        assertThat(result(gid).get()).isEqualTo("true false");
    }

    @Test
    void loopWaitsAgainAfterEachReminder() {
        code = () -> {
            while (!await("approval", ofMinutes(10))) {
                step("remind", () -> effects.add("reminded"));
            }
            return "approved";
        };
        String gid = start();
        coordinator.advance(ofMinutes(25));

        holdfast.signal(gid, "approval", null);

        assertThat(result(gid).get()).isEqualTo("approved");
        assertThat(effects).containsExactly("reminded", "reminded");
    }

    @Test
    void signalOfAWrongTypeHoldsTheWorkflowUntilItIsCorrected() {
        String gid = start();
        holdfast.signal(gid, "payment", List.of(1));
        holdfast.signal(gid, "payment", Map.of("address", "Main Street"));
        coordinator.advance(ofMinutes(20));
        assertThat(coordinator.state(gid)).isEqualTo(State.RUNNING);

        holdfast.signal(gid, "payment", new Payment("p2", 700));

        assertThat(coordinator.state(gid)).isEqualTo(State.CONFIRMED);
        assertThat(result(gid).get()).isEqualTo("p2");
    }

    @Test
    void badSignalsAreRefused() {
        String gid = start();

        assertThatThrownBy(() -> holdfast.signal("nobody", "payment", 1)).isInstanceOf(NoTransactionException.class);
        assertThatThrownBy(() -> holdfast.signal(gid, "payment", "x".repeat(70_000)))
                .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("at most 65536");
        assertThatThrownBy(() -> holdfast.signal(gid, " ", 1)).hasMessageContaining("allowed: 1 to 100 characters");
        assertThat(coordinator.state(gid)).isEqualTo(State.RUNNING);
    }

    @Test
    void signalInAMessageFollowsTheCommitAndWaitsForItsWorkflow() throws SQLException {
        send(messages.signal("order 7&8", "payment", new Payment("rolled back", 1)), false);
        send(messages.signal("order 7&8", "payment", new Payment("committed", 1)), true);
        coordinator.advance(ofMinutes(1));

        holdfast.saga().gid("order 7&8").then(checkout::run, 1).start();

        assertThat(result("order 7&8").get()).isEqualTo("committed");
    }

    @Test
    void repeatedSignalInAnotherMessageIsNotLate() throws SQLException {
        String gid = start();
        send(messages.signal(gid, "payment", new Payment("p", 1), "p 1"), true);
        assertThat(result(gid).get()).isEqualTo("p");

        String repeated = send(messages.signal(gid, "payment", new Payment("p", 1), "p 1"), true);
        coordinator.settle();

        assertThat(coordinator.state(repeated)).isEqualTo(State.CONFIRMED);
    }

    @Test
    void listenerLearnsThatTheSignalOfAMessageWasLate() throws SQLException {
        List<OutcomeEvent> events = new CopyOnWriteArrayList<>();
        holdfast.listen("refunds", events::add, Fence.local(database));
        String gid = start();
        coordinator.advance(ofMinutes(15));

        String message = send(messages.signal(gid, "payment", new Payment("p", 1)).onOutcome("refunds", "p"), true);
        send(messages.signal(gid, "payment", new Payment("q", 1)).onOutcome("refunds", "q"), false);
        coordinator.settle();

        assertThat(events).singleElement().returns("p", OutcomeEvent::key).returns("too_late", OutcomeEvent::code);
        assertThat(coordinator.state(message)).isEqualTo(State.CANCELLED);
    }

    @Test
    void delayedMessageArrivesWhenItIsDueUnlessItIsWithdrawn() throws SQLException {
        Trip trip = new Trip();
        Trip.Flight flight = holdfast.register(Trip.Flight.class, trip.new Airline(), Fence.local(database));
        send(messages.then(flight::book, 1).delay(ofMinutes(30)), true);
        String rolledBack = send(messages.then(flight::book, 2).delay(ofMinutes(30)), false);
        String withdrawn = send(messages.then(flight::book, 3).delay(ofMinutes(30)), true);

        coordinator.advance(ofMinutes(29));
        holdfast.cancel(withdrawn);
        assertThat(coordinator.state(rolledBack)).isEqualTo(State.CANCELLED);
        assertThat(coordinator.state(withdrawn)).isEqualTo(State.CANCELLED);
        coordinator.restart();
        assertThat(trip.told).isEmpty();
        coordinator.advance(ofMinutes(1));

        assertThat(trip.told).containsExactly("book 1 seats");
    }

    @Test
    void gidOfAWithdrawnMessageIsRefused() throws SQLException {
        Trip.Flight flight = holdfast.register(Trip.Flight.class, new Trip().new Airline(), Fence.local(database));
        send(messages.then(flight::book, 1).gid("reminder").delay(ofMinutes(30)), true);
        send(messages.then(flight::book, 1).gid("reminder").delay(ofMinutes(29)), true);
        coordinator.advance(ofMinutes(1));
        holdfast.cancel("reminder");

        assertThatThrownBy(() -> send(messages.then(flight::book, 1).gid("reminder").delay(ofMinutes(5)), true))
                .hasMessageContaining("already cancelled");
        assertThatThrownBy(() -> send(messages.then(flight::book, 1).gid("reminder"), true))
                .hasMessageContaining("different content");
    }

    /** A second coordinator stands for one that was restored from an earlier backup. */
    @Test
    void messageThatItsCoordinatorHasLostCanBeSentAgain() throws SQLException {
        Trip trip = new Trip();
        Trip.Flight flight = holdfast.branch(Trip.Flight.class);
        send(messages.then(flight::book, 1).gid("lost").delay(ofMinutes(30)), true);
        coordinator.advance(ofMinutes(1));

        try (Holdfast restored = Holdfast.connect(Map.of("holdfast.server", "embedded"))) {
            Trip.Flight again = restored.register(Trip.Flight.class, trip.new Airline(), Fence.local(database));
            send(restored.messages(Fence.local(database)).then(again::book, 1).gid("lost").delay(Duration.ofMillis(1)),
                    true);
            restored.result("lost", String.class, ofMinutes(1)).get();
        }

        assertThat(trip.told).containsExactly("book 1 seats");
    }

    @Test
    void callReturnsTheResult() {
        code = () -> step("number", String.class, () -> "42");

        assertThat(holdfast.saga().then(checkout::run, 1).call(String.class).get()).isEqualTo("42");
    }

    @Test
    void onlyAWorkflowReturnsAResult() {
        assertThatThrownBy(() -> holdfast.register(Checkout.class, workflow(), Fence.local(database)))
                .hasMessageContaining("only a workflow can");
    }

    @Test
    void releaseThatInsertsAStepFinishesOldAndNewRuns() {
        int runs = Integer.getInteger("holdfast.runs", 10);
        code = () -> {
            step("reserve", () -> effects.add("reserved"));
            return "old " + await("payment", ofDays(1));
        };
        List<String> gids = new ArrayList<>(IntStream.range(0, runs).mapToObj(i -> start()).toList());

        code = () -> {
            step("reserve", () -> effects.add("reserved"));
            if (patched("fraud-check")) {
                step("check", () -> effects.add("checked"));
            }
            boolean isPaid = await("payment", ofDays(1));
            return (patched("fraud-check") ? "new " : "old ") + isPaid;
        };
        gids.addAll(IntStream.range(0, runs).mapToObj(i -> start()).toList());
        gids.forEach(gid -> holdfast.signal(gid, "payment", null));

        assertThat(gids.subList(0, runs)).allMatch(gid -> result(gid).get().equals("old true"));
        assertThat(gids.subList(runs, 2 * runs)).allMatch(gid -> result(gid).get().equals("new true"));
        assertThat(effects).filteredOn("checked"::equals).hasSize(runs);
        assertThat(effects).filteredOn("reserved"::equals).hasSize(2 * runs);
    }

    /** The step has left no row, like one whose process was killed. */
    @Test
    void patchDoesNotMoveAStepThatAnEarlierReleaseMayHaveBegun() {
        code = () -> {
            step("reserve", () -> effects.add("reserved"));
            return step("charge", String.class, () -> {
                throw new ArithmeticException("interrupted");
            });
        };
        String gid = start();

        code = () -> {
            step("reserve", () -> effects.add("reserved"));
            if (patched("fraud-check")) {
                step("check", () -> effects.add("checked"));
            }
            return step("charge", String.class, () -> TransactionContext.current().branch());
        };

        assertThat(result(gid).get()).isEqualTo("checkout.1.2");
    }
}
