package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.NoTransactionException;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.client.BranchMethod;
import io.holdfast.client.Client;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Incoming;
import io.holdfast.client.Outcome;
import io.holdfast.client.Outgoing;
import io.holdfast.client.internal.propagation.CurrentScope;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The aliases and the deprecated types of the client. */
@HoldfastTest
@SuppressWarnings("deprecation")
class ApiCompatibilityTest {

    private final Warehouse warehouse = new Warehouse();
    private Stock stock;

    @BeforeEach
    void register(Holdfast holdfast) {
        stock = holdfast.register(Stock.class, warehouse, new MemoryFence());
    }

    @Test
    void resumeConfirmsAnUndecidedTransaction(Holdfast holdfast, TestCoordinator coordinator) {
        String gid = holdfast.tcc().and(stock::reserve, "tea").hold();
        assertThat(holdfast.status(gid)).isInstanceOf(Outcome.Pending.class);
        holdfast.resume(gid).run().get();
        coordinator.settle();
        assertThat(holdfast.status(gid)).isInstanceOf(Outcome.Confirmed.class);
        assertThat(warehouse.amounts()).isEqualTo("4 free, 0 held, 1 sold");
    }

    @Test
    void aliasesReportErrors(Holdfast holdfast) {
        assertThatThrownBy(() -> holdfast.status("unknown")).isInstanceOf(NoTransactionException.class);
        assertThatThrownBy(() -> holdfast.register(Stock.class, new Warehouse(), new MemoryFence()))
                .hasMessageContaining("two participants");
    }

    @Test
    void deprecatedRequestTypesPropagateATransaction(Holdfast holdfast, TestCoordinator coordinator) {
        Client client = (Client) holdfast;
        assertThat(Outgoing.begin()).isNull();
        String gid = client.tcc().run(() -> {
            Outgoing sent = Objects.requireNonNull(Outgoing.begin());
            Incoming received = Incoming.of(client, sent.header());
            Object caller = CurrentScope.replace(received.scope());
            stock.reserve("tea");
            CurrentScope.set(caller);
            received.end();
            sent.answered(200);
        }).gid();
        coordinator.settle();
        assertThat(client.link().find(gid).state()).isEqualTo(State.CONFIRMED);
        assertThat(warehouse.amounts()).isEqualTo("4 free, 0 held, 1 sold");
    }

    @Test
    void deprecatedBranchMethodResolvesAReference() {
        assertThat(BranchMethod.of(stock::sell)).isEqualTo(new BranchMethod("stock", Operation.CONFIRM, false));
    }
}
