package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Operation;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.test.Faults.Fault;
import io.holdfast.test.Faults.Kind;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class FaultsTest {

    private final Faults faults = new Faults();
    private final BranchRequest request = new BranchRequest("g", "stock.1", Operation.CONFIRM, "branch:stock",
            new byte[0], Duration.ofSeconds(3));

    @Test
    @Timeout(20)
    void aParticipantThatDiesTwiceEndsTheDelivery() {
        faults.order("stock", Operation.CONFIRM, new Fault(Kind.TWICE, ""));

        assertThatThrownBy(() -> faults.deliver(request, () -> {
            throw new NoClassDefFoundError("missing");
        })).isInstanceOf(NoClassDefFoundError.class);
    }
}
