package io.holdfast.test;

import static io.holdfast.client.OutcomeEvent.Status.CANCELLED;
import static io.holdfast.client.OutcomeEvent.Status.CONFIRMED;
import static io.holdfast.client.OutcomeEvent.Status.EXPIRED;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.State;
import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import io.holdfast.client.OutcomeEvent;
import io.holdfast.client.TransactionContext;
import io.holdfast.fence.Fence;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@HoldfastTest
class OutcomeListenersTest {

    @Branch("seats")
    interface Seats {
        @Try
        void reserve(int count);

        @Confirm
        void sell(int count);

        @Cancel
        void release(int count);
    }

    private final List<OutcomeEvent> events = new CopyOnWriteArrayList<>();
    private final Trip trip = new Trip();
    private volatile boolean isBroken;
    private Holdfast holdfast;
    private TestCoordinator coordinator;
    private Seats seats;
    private Trip.Flight flight;
    private Trip.Hotel hotel;

    @BeforeEach
    void register(Holdfast client, TestCoordinator testCoordinator) {
        holdfast = client;
        coordinator = testCoordinator;
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        seats = holdfast.branch(Seats.class);
        flight = holdfast.register(Trip.Flight.class, trip.new Airline(), Fence.local(database));
        hotel = holdfast.register(Trip.Hotel.class, trip.new Inn(), Fence.local(database));
        holdfast.listen("orders", event -> {
            if (isBroken) {
                throw new IllegalStateException("broken");
            }
            events.add(event);
            trip.told.add("listener");
        }, Fence.local(database));
    }

    private String hold(String key) {
        return holdfast.tcc().and(seats::reserve, 1).deadline(ofMinutes(15)).onOutcome("orders", key).hold();
    }

    @Test
    void heldTccReportsEachOutcomeOnce() {
        holdfast.resume(hold("paid")).run().get();
        holdfast.cancel(hold("withdrawn"));
        coordinator.settle();
        hold("forgotten");
        coordinator.advance(ofMinutes(15));
        coordinator.restart();
        coordinator.settle();

        assertThat(events).extracting(OutcomeEvent::key, OutcomeEvent::status, OutcomeEvent::reason).containsExactly(
                tuple("paid", CONFIRMED, ""), tuple("withdrawn", CANCELLED, "cancelled by its caller"),
                tuple("forgotten", EXPIRED, "Timeout after 900 seconds"));
    }

    @Test
    void bodyAddsAListenerAlsoToAResumedTransaction() {
        coordinator.on(seats::reserve).rejects("sold-out");
        holdfast.tcc().run(() -> {
            TransactionContext.current().onOutcome("orders", "rejected");
            seats.reserve(1);
        });
        coordinator.settle();
        holdfast.resume(holdfast.tcc().and(seats::reserve, 1).hold())
                .run(() -> TransactionContext.current().onOutcome("orders", "resumed")).get();
        coordinator.settle();

        assertThat(events).extracting(OutcomeEvent::key, OutcomeEvent::status, OutcomeEvent::code)
                .containsExactly(tuple("rejected", CANCELLED, "sold-out"), tuple("resumed", CONFIRMED, ""));
    }

    @Test
    void listenerOfASagaRunsAfterItsCompensations() {
        holdfast.saga().then(flight::book, 1).then(hotel::book, 10).onOutcome("orders", "7").start();
        coordinator.settle();

        assertThat(trip.told).containsExactly("book 1 seats", "cancel 1 seats", "listener");
        assertThat(events).singleElement().returns("full", OutcomeEvent::code)
                .returns("only 9 rooms", OutcomeEvent::reason);
    }

    @Test
    void failingListenerDoesNotChangeTheOutcomeOfASaga() {
        isBroken = true;
        String gid = holdfast.saga().then(flight::book, 1).deadline(ofMinutes(1)).onOutcome("orders", "7").start();
        coordinator.advance(ofMinutes(2));
        assertThat(holdfast.cancel(gid)).isInstanceOf(Outcome.Confirmed.class);

        isBroken = false;
        coordinator.settle();

        assertThat(coordinator.state(gid)).isEqualTo(State.CONFIRMED);
        assertThat(trip.told).containsExactly("book 1 seats", "listener");
    }

    @Test
    void unknownListenerIsNamed() {
        assertThatThrownBy(() -> holdfast.tcc().onOutcome("order", "7")).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no outcome listener \"order\"; it has [orders]");
    }
}
