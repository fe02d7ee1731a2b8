package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.propagation.IncomingRequest;
import io.holdfast.client.internal.propagation.OutgoingRequest;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A body that changes an entity of its request, as a {@code @Transactional} method would. */
class EntityArgumentsTest {

    @Entity(name = "Purse")
    static class Purse {
        @Id
        public long id = 1;
        public long cents = 100;
    }

    private final WebRequest web = new WebRequest(Purse.class);

    private static Outcome<?> charge(Holdfast holdfast, Purse purse, long fee) {
        return WebRequest.order(holdfast, () -> purse.cents -= fee);
    }

    @ParameterizedTest
    @CsvSource({"3, T16", "0, Confirmed"})
    void aChangeThatNoCallerSavesIsRefused(long fee, String outcome) {
        web.run(holdfast -> {
            web.persist(new Purse());
            assertThat(charge(holdfast, web.entities.find(Purse.class, 1L), fee)).asString().contains(outcome);
        });
    }

    @Test
    void aCallerMaySaveItAfterwards() {
        web.persist(new Purse());
        web.run(holdfast -> {
            charge(holdfast, web.entities.find(Purse.class, 1L), 3).get();
            web.commit();
        });
        assertThat(web.jdbc.queryForObject("select cents from Purse", Long.class)).isEqualTo(97);
    }

    @ParameterizedTest
    @CsvSource({"3, T16", "30, Confirmed"})
    void aNumberThatABranchWritesTooHasToHaveTheSameValue(long amount, String outcome) {
        web.persist(new Purse());
        web.run(holdfast -> assertThat(WebRequest.order(holdfast, () -> {
            web.entities.find(Purse.class, 1L).cents -= amount;
            CompletableFuture.runAsync(() -> web.jdbc.update("update Purse set cents = cents - 30")).join();
        })).asString().contains(outcome));
    }

    @ParameterizedTest
    @CsvSource({"true, Cancelled", "false, Confirmed"})
    void aJoinedCommandIsCheckedWithoutAReservation(boolean isCommand, String outcome) {
        web.persist(new Purse());
        web.run(holdfast -> assertThat(WebRequest.order(holdfast, () -> {
            String header = TransactionContext.current().headers().get(OutgoingRequest.headerName());
            IncomingRequest request = IncomingRequest.of((ClientRuntime) holdfast, Objects.requireNonNull(header));
            if (isCommand) {
                request.markAsCommand();
            }
            CompletableFuture.runAsync(() -> {
                request.handle(() -> web.entities.find(Purse.class, 1L).cents -= 3);
                assertThat(request.isPending()).as("the response has to wait for the check").isEqualTo(isCommand);
                request.end();
            }).join();
        })).asString().contains(outcome));
    }
}
