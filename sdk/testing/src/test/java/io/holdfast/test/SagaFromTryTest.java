package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Branch;
import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.fence.Fence;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

/** Without a framework, a Saga that a Try starts follows the commit of that Try too. */
@HoldfastTest
class SagaFromTryTest {

    @Branch("bookings")
    interface Bookings {
        @Try(xa = true)
        void add(int seats);
    }

    @Test
    void theSagaOfAnXaTryRunsOnlyIfItsTransactionIsConfirmed(Holdfast holdfast, TestCoordinator coordinator) {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        holdfast.messages(Fence.local(database));
        AtomicInteger booked = new AtomicInteger();
        Trip.Flight flight = holdfast.register(Trip.Flight.class, new Trip.Flight() {
            @Override
            public void book(int seats) {
                booked.addAndGet(seats);
            }

            @Override
            public void cancel(int seats) {
                booked.addAndGet(-seats);
            }
        }, Fence.none());
        Bookings bookings = holdfast.register(Bookings.class,
                seats -> holdfast.saga().then(flight::book, seats).start(), Fence.xa(database));

        holdfast.cancel(holdfast.tcc().and(bookings::add, 1).hold());
        holdfast.tcc().and(bookings::add, 10).run().get();
        coordinator.settle();

        assertThat(booked).hasValue(10);
    }
}
